#include "topology.hpp"

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace jackdaw::coordinator {

using metadata::streams_subtopology;
using metadata::streams_topic;
using metadata::streams_topology;

std::optional<std::int32_t> partitions_of(const metadata::image& image, std::string_view topic) {
  const auto* found = image.find_topic(topic);
  return found == nullptr ? std::nullopt : std::optional(found->partition_count());
}

namespace {

std::string listed_names(const std::vector<std::string>& names) {
  std::string out;
  for (const auto& name : names) out += (out.empty() ? "" : ", ") + name;
  return out;
}

// How many partitions each topic has, or is to have. The counts of the application's own topics follow from the topics
// that their records come from.
class partition_counts {
 public:
  partition_counts(const streams_topology& topology, const metadata::image& image) : topology_(topology) {
    for (const auto& s : topology.subtopologies) {
      for (const auto& name : s.source_topics) {
        if (const auto count = partitions_of(image, name)) {
          counts_[name] = *count;
        } else {
          missing_.push_back(name);
        }
      }
      for (const auto& t : s.repartition_sources) {
        own_.insert(t.name);
        if (t.partitions > 0) counts_[t.name] = t.partitions;
        if (t.partitions > 0) fixed_.insert(t.name);
      }
    }
  }

  const std::vector<std::string>& missing_sources() const noexcept { return missing_; }

  // The names of topics whose counts follow from nothing; none if all went well.
  std::vector<std::string> derive() {
    link_topics();
    // Topics whose sources are all known come first; in a loop of topics one has to begin with the sources that are
    // known.
    while (!complete_.empty() || !begun_.empty()) {
      auto& from = complete_.empty() ? begun_ : complete_;
      const auto name = *from.begin();
      from.erase(from.begin());
      if (!counts_.contains(name)) set_count(name, most_written_to(name));
    }
    std::vector<std::string> unknown;
    for (const auto& name : own_) {
      if (!counts_.contains(name)) unknown.push_back(name);
    }
    return unknown;
  }

  // A sentence if topics that belong together can't get the same number.
  std::optional<std::string> align() {
    for (const auto& s : topology_.subtopologies) {
      for (const auto& group : s.copartitioned) {
        if (auto wrong = align(group)) return wrong;
      }
    }
    return std::nullopt;
  }

  std::int32_t of(const std::string& topic) const { return counts_.at(topic); }
  std::int32_t tasks_of(const streams_subtopology& s) const {
    std::int32_t most = 0;
    for (const auto& name : s.source_topics) most = std::max(most, of(name));
    for (const auto& t : s.repartition_sources) most = std::max(most, of(t.name));
    return most;
  }

 private:
  // A subtopology on the way to its number of tasks.
  struct progress {
    const streams_subtopology* what = nullptr;
    std::size_t unknown = 0;  // sources
    std::int32_t most = 0;    // partitions of those that are known
  };

  // Which subtopologies write and read each topic, so that a topic that becomes known is told to its readers alone.
  void link_topics() {
    progress_.reserve(topology_.subtopologies.size());
    for (const auto& s : topology_.subtopologies) {
      auto& p = progress_.emplace_back(progress{&s, 0, 0});
      const auto add_reader = [&](const std::string& source) {
        const auto found = counts_.find(source);
        if (found != counts_.end()) {
          p.most = std::max(p.most, found->second);
        } else {
          ++p.unknown;
          readers_[source].push_back(&p);
        }
      };
      for (const auto& source : s.source_topics) add_reader(source);
      for (const auto& source : s.repartition_sources) add_reader(source.name);
      for (const auto& name : s.repartition_sinks) {
        if (own_.contains(name) && !counts_.contains(name)) writers_[name].push_back(&p);
      }
    }
    for (const auto& p : progress_) update_sinks(p);
  }
  void set_count(const std::string& name, std::int32_t count) {
    counts_[name] = count;
    for (auto* p : readers_[name]) {
      const bool was_known = p->most != 0;
      p->most = std::max(p->most, count);
      if (--p->unknown == 0 || !was_known) update_sinks(*p);
    }
  }
  void update_sinks(const progress& p) {
    if (p.most == 0 && p.unknown != 0) return;
    for (const auto& name : p.what->repartition_sinks) {
      const auto writers = writers_.find(name);
      if (writers == writers_.end() || counts_.contains(name)) continue;
      if (p.unknown == 0 && ++complete_writers_[name] == writers->second.size() && most_written_to(name) != 0)
        complete_.insert(name);
      if (p.most != 0) begun_.insert(name);
    }
  }
  std::int32_t most_written_to(const std::string& name) const {
    std::int32_t most = 0;
    for (const auto* p : writers_.at(name)) most = std::max(most, p->most);
    return most;
  }

  std::optional<std::string> align(const std::vector<std::string>& group) {
    // The counts of external topics, and those that the application chose, can't be changed.
    const std::string* given_by = nullptr;
    std::int32_t most = 0;
    for (const auto& name : group) {
      most = std::max(most, of(name));
      if (own_.contains(name) && !fixed_.contains(name)) continue;
      if (given_by == nullptr) given_by = &name;
      if (of(name) != of(*given_by)) {
        return "Copartitioned topics " + *given_by + " and " + name + " must have the same partition count, but have " +
               std::to_string(of(*given_by)) + " and " + std::to_string(of(name)) + ".";
      }
    }
    const auto common = given_by != nullptr ? of(*given_by) : most;
    for (const auto& name : group) counts_[name] = common;
    return std::nullopt;
  }

  const streams_topology& topology_;
  std::map<std::string, std::int32_t, std::less<>> counts_;
  std::set<std::string, std::less<>> own_;
  std::set<std::string, std::less<>> fixed_;
  std::vector<std::string> missing_;
  // While topics are derived.
  std::vector<progress> progress_;
  std::map<std::string, std::vector<progress*>, std::less<>> readers_;
  std::map<std::string, std::vector<progress*>, std::less<>> writers_;
  std::map<std::string, std::size_t, std::less<>> complete_writers_;
  std::set<std::string> complete_;  // all their sources are known
  std::set<std::string> begun_;     // some are
};

resolved_topology not_ready(streams_status why, std::string detail) { return {{}, {{why, std::move(detail)}}, {}}; }

// Compares the internal topics that the application needs with those that exist.
struct own_topics {
  const metadata::image& image;
  std::vector<streams_topic> to_create{};
  std::vector<std::string> wrong{};

  void need(streams_topic t, std::int32_t partitions) {
    const auto there = partitions_of(image, t.name);
    t.partitions = partitions;
    if (!there) {
      to_create.push_back(std::move(t));
    } else if (*there != partitions) {
      wrong.push_back(t.name + " has " + std::to_string(*there) + " instead of " + std::to_string(partitions));
    }
  }
};

}  // namespace

resolved_topology resolve(const streams_topology& topology, const metadata::image& image) {
  partition_counts counts(topology, image);
  if (!counts.missing_sources().empty())
    return not_ready(streams_status::missing_source_topics,
                     "Source topics are missing: " + listed_names(counts.missing_sources()) + ".");
  if (const auto unknown = counts.derive(); !unknown.empty())
    return not_ready(streams_status::incorrectly_partitioned_topics,
                     "Cannot determine the partition count of these topics: " + listed_names(unknown) + ".");
  if (auto wrong = counts.align()) return not_ready(streams_status::incorrectly_partitioned_topics, std::move(*wrong));
  resolved_topology out;
  own_topics own{image};
  std::set<std::string_view> sources;
  for (const auto& s : topology.subtopologies) sources.insert(s.source_topics.begin(), s.source_topics.end());
  for (const auto& s : topology.subtopologies) {
    const auto tasks = counts.tasks_of(s);
    out.sizes.push_back({s.id, tasks});
    for (const auto& t : s.repartition_sources) own.need(t, counts.of(t.name));
    // A source that is its own changelog is there already.
    for (const auto& t : s.changelogs) {
      if (!sources.contains(t.name)) own.need(t, tasks);
    }
  }
  if (!own.wrong.empty())
    return not_ready(streams_status::incorrectly_partitioned_topics,
                     "Internal topics have incorrect partition counts: " + listed_names(own.wrong) +
                         ". Reset the application to recreate them.");
  if (own.to_create.empty()) return out;
  std::vector<std::string> names;
  for (const auto& t : own.to_create) names.push_back(t.name);
  out = not_ready(streams_status::missing_internal_topics, "Internal topics are missing: " + listed_names(names) + ".");
  out.to_create = std::move(own.to_create);
  return out;
}

std::optional<std::string> why_invalid(const streams_topology& topology) {
  if (topology.epoch < 0) return "Invalid topology epoch " + std::to_string(topology.epoch) + ".";
  const std::string* before = nullptr;
  std::set<std::string_view> sinks;
  for (const auto& s : topology.subtopologies) sinks.insert(s.repartition_sinks.begin(), s.repartition_sinks.end());
  for (const auto& s : topology.subtopologies) {
    if (before != nullptr && *before == s.id) return "Subtopology " + s.id + " is defined twice.";
    before = &s.id;
    for (const auto& t : s.repartition_sources) {
      if (t.partitions <= 0 && !sinks.contains(t.name))
        return "No subtopology writes to the repartition topic " + t.name +
               ", and its partition count is not specified.";
    }
    for (const auto& group : s.copartitioned) {
      for (const auto& name : group) {
        if (!reads(s, name))
          return "Subtopology " + s.id + " has copartitioned topics that are not among its source topics.";
      }
    }
  }
  return std::nullopt;
}

bool is_same_work(const streams_subtopology& a, const streams_subtopology& b) {
  const auto all = [](const streams_subtopology& s) {
    return std::tie(s.id, s.source_topics, s.repartition_sinks, s.repartition_sources, s.changelogs, s.copartitioned);
  };
  return all(a) == all(b);
}

bool is_same_work(const streams_topology& a, const streams_topology& b) {
  return std::equal(a.subtopologies.begin(), a.subtopologies.end(), b.subtopologies.begin(), b.subtopologies.end(),
                    [](const streams_subtopology& x, const streams_subtopology& y) { return is_same_work(x, y); });
}

streams_topology followed_by(const streams_topology* before, streams_topology next) {
  for (auto& s : next.subtopologies) {
    const auto* known = before != nullptr ? find_subtopology(*before, s.id) : nullptr;
    // An empty group also accepts a lower epoch, as after an application's rollback.
    s.since_epoch = known != nullptr && is_same_work(*known, s) ? std::min(known->since_epoch, next.epoch) : next.epoch;
  }
  return next;
}

const streams_subtopology* find_subtopology(const streams_topology& topology, std::string_view id) {
  const auto at = std::lower_bound(topology.subtopologies.begin(), topology.subtopologies.end(), id,
                                   [](const streams_subtopology& s, std::string_view i) { return s.id < i; });
  return at != topology.subtopologies.end() && at->id == id ? &*at : nullptr;
}

namespace {

struct by_name {
  bool operator()(const streams_topic& t, std::string_view name) const noexcept { return t.name < name; }
  bool operator()(std::string_view name, const streams_topic& t) const noexcept { return name < t.name; }
};

}  // namespace

bool reads(const streams_subtopology& s, std::string_view topic) {
  return std::binary_search(s.source_topics.begin(), s.source_topics.end(), topic, std::less<>{}) ||
         std::binary_search(s.repartition_sources.begin(), s.repartition_sources.end(), topic, by_name{});
}

}  // namespace jackdaw::coordinator
