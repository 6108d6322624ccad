// Failback: topics that the source once mirrored from this cluster become its mirrors.
#include <fmt/format.h>

#include "access_updates.hpp"
#include "failback_acls.hpp"
#include "jackdaw/controller/cluster_links.hpp"
#include "jackdaw/protocol/messages/describe_cluster_links.hpp"
#include "jackdaw/protocol/messages/list_offsets.hpp"
#include "jackdaw/protocol/messages/offset_for_leader_epoch.hpp"
#include "recopy_offsets.hpp"
#include "source_offsets.hpp"
#include "switchover.hpp"

namespace jackdaw::broker {
namespace {

using link::topic_outcome;
using source_mirror = protocol::describe_cluster_links_response::mirror_description;

constexpr std::int64_t local_earliest_timestamp = -2;
constexpr std::size_t fork_checks_in_flight = 16;

class failback {
 public:
  failback(const link_session& session, const link_command& command, const link::source_metadata& source)
      : session_(session), command_(command), source_(source), image_(session.shard.image) {}

  task<link_result> run(const protocol::describe_cluster_links_response* origins) {
    select(origins->mirrors);
    if (out_.topics.empty()) {
      co_return source_failure("No local topic matches a topic that the source has mirrored from this cluster");
    }
    std::vector<std::string> names;
    for (const auto& [name, topic] : attached_) names.push_back(name);
    const auto configs = co_await describe_source_configs(&session_.source, std::move(names));
    if (!configs) co_return source_failure(configs.error().detail);
    co_await find_forks(&*configs);
    co_await compare_with_local_logs();
    // The controller decides each topic separately, so all are validated first.
    co_await attach(&*configs, true);
    if (are_all_ready()) co_await rewind_share_groups(&session_, fork_limits(), true, &out_);
    if (are_all_ready()) co_await carry_back_acl_changes(&session_, &command_, origins, &matched_acls_, &out_);
    if (command_.validate_only) co_return std::move(out_);
    // If the rest fails, the groups only repeat records.
    if (are_all_ready()) co_await rewind_share_groups(&session_, fork_limits(), false, &out_);
    if (are_all_ready()) co_await attach(&*configs, false);
    co_return std::move(out_);
  }

 private:
  struct attached_topic {
    std::size_t row = 0;
    const metadata::topic* local = nullptr;
    leader_epoch fork_epoch;
    std::vector<metadata::fork_point> forks{};
    std::vector<offset> source_starts{};  // for each fork
    std::int64_t expired_here = 0;
  };

  void select(const std::vector<source_mirror>& origins) {
    std::map<std::string_view, const source_mirror*> copies;
    for (const auto& m : origins) copies[m.name] = &m;
    std::vector<std::string> unrelated;
    for (const auto& [name, theirs] : source_.topics) {
      const auto* local = image_->find_topic(name);
      if (local == nullptr || !theirs.is_usable() || !link::can_be_mirrored(name)) continue;
      if (!session_.source.settings().topics.matches(name) || !command_.selects(name)) continue;
      const auto copy = copies.find(name);
      std::optional<link::source_origin> origin;
      if (copy != copies.end() && copy->second->topic_id == theirs.id) {
        const auto& m = *copy->second;
        origin = {m.source_cluster_id, m.source_topic_id, metadata::mirror_state{m.state}, m.promoted_epoch};
      }
      const auto verdict = link::failback_verdict(*image_, *local, session_.link.id, origin);
      if (!verdict) {
        unrelated.push_back(name);
        continue;
      }
      if (verdict->outcome == topic_outcome::ready)
        attached_[name] = {out_.topics.size(), local, origin->promoted_epoch};
      out_.topics.push_back({name, *verdict, local->partition_count()});
    }
    if (unrelated.empty()) return;
    out_.warnings.push_back("The source did not mirror these topics from this cluster, so they are left unchanged: " +
                            some_names(unrelated));
  }

  task<> find_forks(const source_configs* configs) {
    source_partition_list partitions;
    std::vector<leader_epoch> epochs;
    for (const auto& [name, topic] : attached_) {
      add_partitions(partitions, name, *source_.find(name));
      epochs.resize(partitions.size(), topic.fork_epoch + -1);
    }
    const auto ends = co_await find_epoch_ends(&session_.source, &partitions, &epochs);
    const auto ranges = co_await list_source_offsets(&session_.source, &partitions, offset_kinds::start_and_end);
    std::vector<std::optional<metadata::fork_point>> forks(partitions.size());
    std::vector<task<>> checks;
    for (std::size_t i = 0; i < partitions.size(); ++i) {
      forks[i] = link::fork_point_of(ends[i], ranges[i]);
      const auto& own = configs->at(partitions[i].topic);
      if (forks[i] && forks[i]->end > offset{0} && own && link::is_compacted(*own))
        checks.push_back(check_compacted_fork(&partitions[i], &forks[i]));
      if (checks.size() == fork_checks_in_flight) co_await when_all(std::exchange(checks, std::vector<task<>>()));
    }
    co_await when_all(std::move(checks));
    for (std::size_t i = 0; i < partitions.size(); ++i) add_fork(partitions[i], forks[i], ranges[i].start);
    std::erase_if(attached_, [this](const auto& t) { return !is_ready(t.second); });
  }

  // A replica that copied a compacted log starts each epoch at its first remaining batch, which can be too late.
  task<> check_compacted_fork(const source_partition_ref* partition, std::optional<metadata::fork_point>* fork) {
    const auto epoch = co_await find_batch_epoch(&session_.source, partition, (*fork)->end - 1);
    if (!epoch) {
      fork->reset();
    } else if (*epoch != (*fork)->epoch) {
      *fork = metadata::fork_point{leader_epoch(), offset{0}};
    }
  }

  void add_fork(const source_partition_ref& partition, const std::optional<metadata::fork_point>& fork,
                offset source_start) {
    auto& topic = attached_.at(partition.topic);
    if (!topic.local->has(partition.index)) return;
    topic.source_starts.push_back(source_start);
    if (fork) return topic.forks.push_back(*fork);
    out_.topics[topic.row].verdict = {
        topic_outcome::waiting,
        fmt::format("partition {}: the source did not return its fork point", partition.index.value())};
  }

  bool is_ready(const attached_topic& topic) const {
    return out_.topics[topic.row].verdict.outcome == topic_outcome::ready;
  }

  bool are_all_ready() const {
    return out_.outcome.ok() && !out_.has(topic_outcome::waiting) && !out_.has(topic_outcome::rejected);
  }

  protocol::mirror_offsets_request fork_limits() const {
    protocol::mirror_offsets_request request;
    for (const auto& [name, topic] : attached_) {
      std::int32_t p = 0;
      for (const auto& fork : topic.forks) request.rewinds.push_back({topic.local->id(), p++, fork.common_end(), {}});
    }
    return request;
  }

  task<> compare_with_local_logs() {
    std::map<broker_id, protocol::list_offsets_request> requests;
    for (const auto& [name, topic] : attached_) {
      out_.topics[topic.row].lag.unknown_partitions = static_cast<std::int32_t>(topic.forks.size());
      for (std::int32_t p = 0; p < std::ssize(topic.forks); ++p) {
        auto& rows = requests[topic.local->partition(partition_id{p}).leader].topics;
        if (rows.empty() || rows.back().name != name) rows.emplace_back().name = name;
        rows.back().partitions.push_back({partition_id{p}, leader_epoch{}, -1, {}});
      }
    }
    std::vector<task<>> parts;
    for (const auto& [leader, request] : requests) {
      parts.push_back(count_at(leader, request));
      parts.push_back(compare_starts_at(leader, request));
    }
    co_await when_all(std::move(parts));
    warn_of_missing_starts();
    for (auto& topic : out_.topics) {
      if (topic.lag.unknown_partitions > 0) topic.lag.records = -1;
    }
  }

  // A local log that lost its tail and was written again diverges before the source's fork point. The fork point
  // itself must stay: replicas apply it again after a restart, when they may have copied the lost records.
  task<> find_missing_at(broker_id leader, const protocol::list_offsets_request* led) {
    protocol::offset_for_leader_epoch_request request;
    request.replica_id = broker_id{-1};
    for (const auto& row : led->topics) {
      request.topics.emplace_back().topic = row.name;
      for (const auto& p : row.partitions)
        request.topics.back().partitions.push_back(
            {p.partition_index, leader_epoch(), fork_of(row.name, p.partition_index).epoch, {}});
    }
    const auto response = co_await call(session_.shard, to_broker(leader), request);
    if (!response) co_return;
    for (const auto& row : response->body.topics) {
      for (const auto& p : row.partitions) {
        auto& fork = fork_of(row.topic, p.partition);
        if (p.error_code == protocol::error_code::none && p.end_offset >= offset{0})
          fork.missing = std::max<std::int64_t>(fork.end - p.end_offset, 0);
      }
    }
  }

  metadata::fork_point& fork_of(std::string_view topic, partition_id p) {
    return attached_.at(std::string(topic)).forks.at(static_cast<std::size_t>(p.value()));
  }

  task<> count_at(broker_id leader, protocol::list_offsets_request request) {
    co_await find_missing_at(leader, &request);
    request.replica_id = broker_id{-1};
    const auto response = co_await call(session_.shard, to_broker(leader), request);
    if (!response) co_return;
    for (const auto& row : response->body.topics) {
      auto& lag = out_.topics[attached_.at(std::string(row.name)).row].lag;
      for (const auto& p : row.partitions) {
        if (p.error_code != protocol::error_code::none) continue;
        const auto fork = fork_of(row.name, p.partition_index).common_end();
        lag.records = std::max<std::int64_t>(lag.records, 0) + std::max<std::int64_t>(p.offset - fork, 0);
        --lag.unknown_partitions;
      }
    }
  }

  // Retention ran here during the outage, perhaps with an outdated config. A mirror only grows at its end.
  task<> compare_starts_at(broker_id leader, protocol::list_offsets_request request) {
    request.replica_id = broker_id{-1};
    for (auto& row : request.topics) {
      for (auto& p : row.partitions) p.timestamp = local_earliest_timestamp;
    }
    const auto response = co_await call(session_.shard, to_broker(leader), request);
    if (!response) co_return;
    for (const auto& row : response->body.topics) {
      auto& topic = attached_.at(std::string(row.name));
      for (const auto& p : row.partitions) {
        const auto i = static_cast<std::size_t>(p.partition_index.value());
        const bool is_kept = p.error_code == protocol::error_code::none && p.offset <= topic.forks.at(i).end;
        if (is_kept) topic.expired_here += std::max<std::int64_t>(p.offset - topic.source_starts.at(i), 0);
      }
    }
  }

  void warn_of_missing_starts() {
    std::vector<std::string> names;
    for (const auto& [name, topic] : attached_) {
      if (topic.expired_here > 0) names.push_back(fmt::format("{} ({} offsets)", name, topic.expired_here));
    }
    if (names.empty()) return;
    out_.warnings.push_back(
        "The source has older records that this cluster has deleted, and a failback does not copy them. If you need "
        "them, run `jackdaw link recopy` after the failback for: " +
        some_names(names));
  }

  task<> attach(const source_configs* configs, bool validate_only) {
    auto request = session_.request(link::action::update_mirrors);
    request.validate_only = validate_only;
    for (const auto& [name, topic] : attached_) {
      const auto& own = configs->at(name);
      if (!own) out_.topics[topic.row].verdict = {topic_outcome::rejected, own.error().detail};
      if (!is_ready(topic)) continue;
      auto update = link::update_from_source(link::mirror_change::attach, name, *source_.find(name), &*own);
      update.topic_id = topic.local->id();
      update.fork_epoch = topic.fork_epoch;
      for (const auto& fork : topic.forks) update.forks.push_back({fork.epoch, fork.end, fork.missing, {}});
      request.mirrors.push_back(std::move(update));
    }
    // The link takes over these ACLs atomically with the topics, so it applies a revocation that precedes its next
    // round.
    if (!matched_acls_.empty()) request.acls.emplace();
    for (const auto& entry : matched_acls_) request.acls->push_back(source_acl_of(entry));
    if (request.encoded_size(0) > controller::mirrored_access_bytes_max) request.acls.reset();
    co_await apply_to_ready_topics(session_.shard, &command_, std::move(request), &out_);
  }

  const link_session& session_;
  const link_command& command_;
  const link::source_metadata& source_;
  metadata::image_ptr image_;
  std::map<std::string, attached_topic> attached_;
  std::vector<metadata::acl> matched_acls_;
  link_result out_;
};

}  // namespace

task<link_result> fail_back_topics(const link_session* session, const link_command* command) {
  const auto source = co_await session->source.fetch_metadata(nullptr);
  if (!source) co_return source_failure(source.error().detail);
  protocol::describe_cluster_links_request request;
  request.include_deleted_acls = session->source.settings().syncs_acls || session->source.settings().syncs_quotas;
  const auto origins = co_await call(to_source(session->source), request);
  if (!origins && origins.error().code == errc::unsupported)
    co_return source_failure("A failback requires a source that is a Jackdaw cluster with cluster links");
  if (!origins) co_return source_failure(origins.error().detail);
  if (origins->body.error_code != protocol::error_code::none)
    co_return source_failure(link::source_error("DescribeClusterLinks", origins->body.error_code));
  failback attempt(*session, *command, *source);
  auto out = co_await attempt.run(&origins->body);
  co_await carry_back_quota_changes(session, command, &origins->body, &out);
  co_return out;
}

}  // namespace jackdaw::broker
