// The schema registry's clients: each has subjects of its own, in which it registers, reads and deletes, and all of
// them register in one more. Each schema's text holds its number.
#include <fmt/format.h>

#include <algorithm>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <charconv>
#include <memory>
#include <optional>

#include "entry/shard_state.hpp"
#include "member/cluster_member.hpp"
#include "registry_client.hpp"
#include "workload.hpp"

namespace jackdaw::sim {
namespace {

namespace json = boost::json;
using registry::rest_call;

constexpr option_rule schemas_options[] = {{"clients", option_type::count, "3"},
                                           {"every", option_type::wait, "5ms-50ms"},
                                           {"deletes", option_type::percent, "30%"}};
constexpr std::uint32_t common_subject = 0;
constexpr int ok = 200;
constexpr int not_found = 404;

std::string name_of_subject(std::uint32_t subject) { return fmt::format("s{}-value", subject); }

std::string text_of(std::uint64_t schema) {
  return fmt::format(R"({{"type":"record","name":"r","fields":[{{"name":"n{}","type":"int","default":0}}]}})", schema);
}
std::string body_of(std::uint64_t schema) { return json::serialize(json::object{{"schema", text_of(schema)}}); }

// 0: nobody sent such a text.
std::uint64_t number_in(std::string_view text) {
  constexpr std::string_view before = R"("name":"n)";
  const auto at = text.find(before);
  std::uint64_t number = 0;
  if (at != std::string_view::npos)
    std::from_chars(text.data() + at + before.size(), text.data() + text.size(), number);
  return text == text_of(number) ? number : 0;
}

std::int32_t whole_in(const json::value& v, std::string_view name) {
  const auto* found = v.as_object().if_contains(name);
  return found == nullptr ? 0 : found->to_number<std::int32_t>();
}

struct owned_schema {
  std::uint32_t subject = 0;
  std::uint64_t number = 0;
  std::int32_t id = 0;
  std::int32_t version = 0;   // 0: not known yet
  std::int32_t replaced = 0;  // the one that it had before it was deleted and registered again
  bool is_deleted = false;    // softly
};

// Does one thing after the other.
class registrar {
 public:
  registrar(world& w, const option_values& options, std::uint32_t number, std::uint64_t seed)
      : world_(w),
        options_(options),
        random_(w.source(seed)),
        client_(w, w.source(seed + 500)),
        number_(number),
        subject_(number * 1'000),
        last_schema_(std::uint64_t{number} * 1'000'000) {}

  void start() { go_on(); }
  void finish() { is_finishing_ = true; }
  bool is_finished() const { return nodes_seen_ == world_.brokers().size(); }
  std::string what_is_left() const {
    if (is_finished()) return {};
    return committed_ ? fmt::format("client {} can't read all its schemas at node {}", number_, nodes_seen_ + 1)
                      : fmt::format("client {} can't register a schema", number_);
  }

 private:
  void go_on() {
    if (is_finished()) return;
    world_.time().after(options_.wait("every", random_), [this] { next(); });
  }
  void next() {
    if (is_finishing_) return committed_ ? look_at_all() : register_in(subject_, ++last_schema_);
    if (timed_out_ != 0 && undo_timed_out()) return;
    const auto luck = random_.below(100);
    if (schemas_.empty() || luck < 30) return register_in(subject_, ++last_schema_);
    if (luck < 40) return register_in(common_subject, random_.one_in(2) ? ++last_schema_ : any().number);
    if (luck < 43) return set_level();
    const auto& s = any();
    const bool may_change = s.subject == common_subject || s.subject == subject_;
    if (luck < 53 && may_change) return register_in(s.subject, s.number);
    if (options_.happens("deletes", random_) && may_delete(s)) return remove(s);
    look_for(s);
  }
  // Retries a registration that got no response, and then deletes the schema. The first attempt must not restore it.
  bool undo_timed_out() {
    const auto& s = *find(subject_, timed_out_);
    if (options_.happens("deletes", random_) && !s.is_deleted && s.version != 0) {
      timed_out_ = 0;
      remove(s);
    } else if (random_.one_in(20)) {
      timed_out_ = 0;
      return false;
    } else if (s.id == 0 || s.is_deleted) {
      register_in(s.subject, s.number);
    } else {
      look_for(s);
    }
    return true;
  }
  owned_schema& any() { return schemas_[random_.below(schemas_.size())]; }
  owned_schema* find(std::uint32_t subject, std::uint64_t schema) {
    const auto is_it = [&](const auto& s) { return s.subject == subject && s.number == schema; };
    const auto found = std::find_if(schemas_.begin(), schemas_.end(), is_it);
    return found == schemas_.end() ? nullptr : &*found;
  }
  void lose_track_of(std::uint32_t subject, std::uint64_t schema) {
    std::erase_if(schemas_, [&](const auto& s) { return s.subject == subject && s.number == schema; });
  }

  // One call to a node that serves, if there is any. `done` is told of what was answered with one of two states.
  void call(rest_call asked, int other_state, unique_function<void(const registry_client::answer*)> done) {
    const auto what = fmt::format("client {} of the registry: {} /{}", number_, asked.method, path_of(asked));
    client_.call(
        somebody(), std::move(asked), [this, what, other_state, done = std::move(done)](const auto* a) mutable {
          const auto said = a == nullptr ? std::string("no answer") : fmt::format("{} {}", a->status, a->body);
          world_.told().say(0, world_.time().now(), fmt::format("{}: {}", what, said));
          if (a != nullptr && a->status != ok && a->status != other_state)
            return world_.violated("the schema registry does what it can do", fmt::format("{}: {}", what, said));
          done(a);
          go_on();
        });
  }
  static std::string path_of(const rest_call& asked) {
    std::string path;
    for (const auto& s : asked.segments) path += (path.empty() ? "" : "/") + s;
    return asked.body.empty() ? path : path + " " + asked.body;
  }
  broker_id somebody() {
    if (committed_) return broker_id{static_cast<std::int32_t>(nodes_seen_) + 1};
    const auto brokers = world_.brokers();
    auto i = random_.below(brokers.size());
    for (std::size_t tries = 0; tries < brokers.size() && !brokers[i]->is_serving(); ++tries)
      i = (i + 1) % brokers.size();
    return broker_id{static_cast<std::int32_t>(i) + 1};
  }

  // ---- changes

  void register_in(std::uint32_t subject, std::uint64_t schema) {
    world_.facts().add(schema_registered{subject, schema, 0});
    rest_call asked{"POST", {"subjects", name_of_subject(subject), "versions"}, {}, body_of(schema)};
    call(std::move(asked), ok, [this, subject, schema](const auto* a) {
      auto* known = find(subject, schema);
      if (known == nullptr) known = &schemas_.emplace_back(owned_schema{subject, schema});
      if (known->is_deleted) known->replaced = std::max(known->replaced, std::exchange(known->version, 0));
      if (a == nullptr) {
        if (subject == subject_) timed_out_ = schema;
        return;
      }
      known->id = whole_in(json::parse(a->body), "id");
      known->is_deleted = false;
      world_.facts().add(schema_registered{subject, schema, known->id});
      if (is_finishing_) committed_ = newest_position();
    });
  }
  // All schemas here fit each other.
  void set_level() {
    constexpr std::string_view levels[] = {"BACKWARD", "FORWARD", "FULL_TRANSITIVE", "NONE"};
    const json::object body{{"compatibility", levels[random_.below(std::size(levels))]}};
    call({"PUT", {"config", name_of_subject(subject_)}, {}, json::serialize(body)}, ok, [](const auto*) {});
  }
  bool may_delete(const owned_schema& s) const { return s.subject == subject_ && s.version != 0; }
  // First softly, then for good.
  void remove(const owned_schema& s) {
    const bool is_permanent = s.is_deleted;
    world_.facts().add(schema_deleted{s.subject, s.number, is_permanent, false});
    rest_call asked{"DELETE", {"subjects", name_of_subject(s.subject), "versions", std::to_string(s.version)}, {}, {}};
    if (is_permanent) asked.query.emplace_back("permanent", "true");
    call(std::move(asked), ok, [this, is_permanent, subject = s.subject, schema = s.number](const auto* a) {
      if (a != nullptr) world_.facts().add(schema_deleted{subject, schema, is_permanent, true});
      if (a == nullptr || is_permanent) return lose_track_of(subject, schema);
      find(subject, schema)->is_deleted = true;
    });
  }

  // ---- looks

  void look_for(const owned_schema& s) {
    const auto way = random_.below(3);
    if (way == 0 && s.id != 0) return look_for_id(s);
    if (way == 1 && s.version != 0) return look_for_version(s);
    rest_call asked{"POST", {"subjects", name_of_subject(s.subject)}, {}, body_of(s.number)};
    call(std::move(asked), not_found, [this, s](const auto* a) {
      if (a == nullptr) return;
      const auto version = found_in(*a, s);
      // A node that is behind tells of the one before.
      if (version > s.replaced && !s.is_deleted) find(s.subject, s.number)->version = version;
    });
  }
  void look_for_version(const owned_schema& s) {
    rest_call asked{"GET", {"subjects", name_of_subject(s.subject), "versions", std::to_string(s.version)}, {}, {}};
    call(std::move(asked), not_found, [this, s](const auto* a) {
      if (a != nullptr) found_in(*a, s);
    });
  }
  // What is deleted softly still has its id.
  void look_for_id(const owned_schema& s) {
    call({"GET", {"schemas", "ids", std::to_string(s.id)}, {}, {}}, not_found, [this, s](const auto* a) {
      if (a == nullptr) return;
      if (a->status == ok) return show({{"id", s.id}, {"schema", json::parse(a->body).at("schema")}});
      world_.facts().add(schema_looked_for{a->node, s.subject, s.number, 0});
    });
  }
  // The version that the schema has there; 0: none.
  std::int32_t found_in(const registry_client::answer& a, const owned_schema& s) {
    std::int32_t version = 0;
    if (a.status == ok) {
      const auto found = json::parse(a.body);
      show(found.as_object());
      if (number_in(found.at("schema").as_string()) == s.number) version = whole_in(found, "version");
    }
    world_.facts().add(schema_looked_for{a.node, s.subject, s.number, version});
    return version;
  }
  void show(const json::object& found) {
    const auto number = number_in(found.at("schema").as_string());
    if (number == 0) return world_.violated("no schema is invented", json::serialize(found));
    schema_shown fact{whole_in(found, "id"), number};
    if (const auto* subject = found.if_contains("subject")) {
      std::from_chars(subject->as_string().data() + 1, subject->as_string().data() + subject->as_string().size(),
                      fact.subject);
      fact.version = whole_in(found, "version");
    }
    world_.facts().add(fact);
  }

  // ---- the end: every node has everything

  raft_index newest_position() const {
    raft_index newest;
    for (const auto& n : world_.nodes()) {
      if (n->is_up() && n->state(0).metadata)
        newest = std::max(newest, n->state(0).metadata->committed()->position().index);
    }
    return newest;
  }
  void look_at_all() {
    auto& node = *world_.brokers()[nodes_seen_];
    if (!node.is_serving() || node.state(0).metadata->committed()->position().index < *committed_) return go_on();
    const auto subject = subject_seen_;
    rest_call asked{"GET", {"schemas"}, {{"subjectPrefix", name_of_subject(subject)}}, {}};
    call(std::move(asked), ok, [this, subject](const auto* a) {
      if (a == nullptr) return;
      const auto all = json::parse(a->body);
      for (const auto& found : all.as_array()) show(found.as_object());
      for (const auto& s : schemas_) {
        if (s.subject == subject) look_in(a->node, all.as_array(), s);
      }
      subject_seen_ = subject == common_subject ? subject_ : common_subject;
      if (subject == subject_) ++nodes_seen_;
    });
  }
  void look_in(int node, const json::array& all, const owned_schema& s) {
    std::int32_t version = 0;
    for (const auto& found : all) {
      if (number_in(found.at("schema").as_string()) == s.number) version = whole_in(found, "version");
    }
    world_.facts().add(schema_looked_for{node, s.subject, s.number, version, true});
  }

  world& world_;
  const option_values& options_;
  random_source random_;
  registry_client client_;
  std::uint32_t number_;
  std::uint32_t subject_;
  std::uint64_t last_schema_;
  std::uint64_t timed_out_ = 0;        // the schema for undo_timed_out()
  std::vector<owned_schema> schemas_;  // that it knows all of
  bool is_finishing_ = false;
  std::optional<raft_index> committed_;  // since faults are over: whoever has this has all that was acknowledged
  std::size_t nodes_seen_ = 0;
  std::uint32_t subject_seen_ = common_subject;
};

class schemas final : public workload {
 public:
  schemas(world& w, const scenario_line& line) : world_(w) {
    const auto seed = static_cast<std::uint64_t>(line.number) * 1'000;
    for (std::uint32_t i = 1; i <= static_cast<std::uint32_t>(line.options.count("clients")); ++i)
      registrars_.push_back(std::make_unique<registrar>(w, line.options, i, seed + i));
  }
  void start() override {
    for (auto& r : registrars_) r->start();
  }
  void finish() override {
    for (auto& r : registrars_) r->finish();
    compare();
  }
  bool is_finished() const override { return are_same_; }
  std::string what_is_left() const override {
    for (const auto& r : registrars_) {
      if (!r->is_finished()) return r->what_is_left();
    }
    return are_same_ ? std::string() : std::string("not every node has the same schemas");
  }

 private:
  // With all that none of the answers shows. A call without an answer may come about a while later.
  void compare() {
    const auto& nodes = world_.nodes();
    const auto is_done = [](const auto& r) { return r->is_finished(); };
    const auto has_same = [&nodes](const auto& n) {
      return n->is_serving() && table_of(*n) == table_of(*nodes.front());
    };
    are_same_ = std::all_of(registrars_.begin(), registrars_.end(), is_done) && nodes.front()->is_serving() &&
                std::all_of(nodes.begin(), nodes.end(), has_same);
    if (are_same_) return table_of(*nodes.front()).check();
    world_.time().after(std::chrono::milliseconds(10), [this] { compare(); });
  }
  static const registry::registry_table& table_of(sim_node& n) { return n.state(0).metadata->state().schemas(); }

  world& world_;
  std::vector<std::unique_ptr<registrar>> registrars_;
  bool are_same_ = false;
};

}  // namespace

const workload_kind schemas_workload{{"schemas", schemas_options},
                                     [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                       return std::make_unique<schemas>(w, line);
                                     }};

}  // namespace jackdaw::sim
