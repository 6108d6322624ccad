#include "jackdaw/raft/wire.hpp"

#include <google/protobuf/arena.h>

#include <limits>

#include "jackdaw/base/assert.hpp"
#include "raft.pb.h"

namespace jackdaw::raft {
namespace {

using google::protobuf::Arena;

// ---- to Protobuf

void put(wire::Position* to, const log_position& p) {
  to->set_index(p.index.value());
  to->set_term(p.term.value());
}

void put(wire::Uuid* to, const uuid& id) {
  to->set_high(id.high);
  to->set_low(id.low);
}

void put(wire::LogFork* to, const log_fork& fork) {
  put(to->mutable_log(), fork.log);
  put(to->mutable_last(), fork.last);
}

void put(wire::VoterSet* to, const voter_set& set) {
  for (const voter& v : set.voters) {
    wire::Voter* one = to->add_voters();
    one->set_id(v.id.value());
    put(one->mutable_directory(), v.directory);
    one->set_host(v.host);
    one->set_port(v.port);
  }
  for (const broker_id id : set.vacant) to->add_vacant(id.value());
  if (!set.log.is_zero()) put(to->mutable_log(), set.log);
  for (const log_fork& fork : set.forks) put(to->add_forks(), fork);
}

void put(wire::TermIdentity* to, const term_identity& term) {
  put(to->mutable_first(), term.first);
  to->set_checksum(term.checksum);
}

void put(wire::VoterSet* to, const snapshot_info& snapshot) {
  put(to, snapshot.voters);
  for (const term_identity& term : snapshot.terms) put(to->add_terms(), term);
}

void put(wire::Message* to, const vote_request& m) {
  put(to->mutable_vote_request()->mutable_last(), m.last);
  to->mutable_vote_request()->set_pre_vote(m.pre_vote);
  to->mutable_vote_request()->set_transfer(m.transfer);
  if (!m.voter_directory.is_zero()) put(to->mutable_vote_request()->mutable_voter_directory(), m.voter_directory);
}

void put(wire::Message* to, const vote_response& m) {
  to->mutable_vote_response()->set_pre_vote(m.pre_vote);
  to->mutable_vote_response()->set_granted(m.granted);
  if (m.is_new) to->mutable_vote_response()->set_is_new(*m.is_new);
}

void put(wire::Message* to, const append_request& m) {
  wire::AppendRequest* request = to->mutable_append_request();
  put(request->mutable_previous(), m.previous);
  request->set_commit(m.commit.value());
  if (!m.voter_directory.is_zero()) put(request->mutable_voter_directory(), m.voter_directory);
  request->set_last(m.last.value());
  request->set_copy(static_cast<std::uint32_t>(m.copy));
  if (!m.log.is_zero()) put(request->mutable_log(), m.log);
  for (const entry& e : m.entries) {
    wire::Entry* one = request->add_entries();
    one->set_index(e.index.value());
    one->set_term(e.term.value());
    one->set_kind(static_cast<std::uint32_t>(e.kind));
    one->set_payload(e.payload->data(), e.payload->size());
  }
}

void put(wire::Message* to, const append_response& m) {
  wire::AppendResponse* response = to->mutable_append_response();
  response->set_accepted(m.accepted);
  response->set_match(m.match.value());
  response->set_refused(m.refused.value());
  put(response->mutable_hint(), m.hint);
  response->set_received(m.received.value());
  response->set_copy(static_cast<std::uint32_t>(m.copy));
}

void put(wire::Message* to, const snapshot_request& m) {
  wire::SnapshotRequest* request = to->mutable_snapshot_request();
  put(request->mutable_position(), m.snapshot.position);
  put(request->mutable_voters(), m.snapshot);
  request->set_at_byte(m.at_byte);
  request->set_bytes(m.bytes.data(), m.bytes.size());
  request->set_last(m.last);
}

void put(wire::Message* to, const snapshot_response& m) {
  put(to->mutable_snapshot_response()->mutable_position(), m.position);
  to->mutable_snapshot_response()->set_next_byte(m.next_byte);
  to->mutable_snapshot_response()->set_installed(m.installed);
}

void put(wire::Message* to, const timeout_now&) { to->mutable_timeout_now(); }

void put(wire::Message* to, const observe_request& m) {
  put(to->mutable_observe_request()->mutable_last(), m.last);
  if (!m.directory.is_zero()) put(to->mutable_observe_request()->mutable_directory(), m.directory);
}

void put(wire::Message* to, const observe_response& m) { to->mutable_observe_response()->set_leader(m.leader.value()); }

template <class Message>
std::vector<std::byte> serialize(const Message& m) {
  std::vector<std::byte> out(m.ByteSizeLong());
  JD_ASSERT(out.size() <= static_cast<std::size_t>(std::numeric_limits<int>::max()), out.size());
  auto* const start = reinterpret_cast<std::uint8_t*>(out.data());
  const std::uint8_t* end = m.SerializeWithCachedSizesToArray(start);
  JD_ASSERT(end == start + out.size(), end - start, out.size());
  return out;
}

// ---- from Protobuf

log_position get(const wire::Position& from) { return {raft_index{from.index()}, raft_term{from.term()}}; }

uuid get(const wire::Uuid& from) { return {from.high(), from.low()}; }

std::vector<log_fork> get(const google::protobuf::RepeatedPtrField<wire::LogFork>& from) {
  std::vector<log_fork> forks;
  for (const auto& fork : from) forks.push_back({get(fork.log()), get(fork.last())});
  return forks;
}

std::vector<term_identity> get(const google::protobuf::RepeatedPtrField<wire::TermIdentity>& from) {
  std::vector<term_identity> terms;
  for (const auto& term : from) terms.push_back({get(term.first()), term.checksum()});
  return terms;
}

result<voter_set> get(const wire::VoterSet& from) {
  voter_set set;
  for (const wire::Voter& v : from.voters()) {
    if (v.port() > std::numeric_limits<std::uint16_t>::max()) {
      return fail(errc::corrupt, "voter " + std::to_string(v.id()) + " has invalid port " + std::to_string(v.port()));
    }
    if (!set.voters.empty() && set.voters.back().id >= broker_id{v.id()}) {
      return fail(errc::corrupt, "the voter set is not sorted by node ID");
    }
    set.voters.push_back({broker_id{v.id()}, get(v.directory()), v.host(), static_cast<std::uint16_t>(v.port())});
  }
  for (const std::int32_t id : from.vacant()) set.vacant.emplace_back(id);
  set.log = get(from.log());
  set.forks = get(from.forks());
  return set;
}

result<message_body> get(const wire::AppendRequest& from) {
  append_request m{get(from.previous()),        raft_index{from.commit()}, {},
                   get(from.voter_directory()), raft_index{from.last()},   get(from.log())};
  if (from.copy() > static_cast<std::uint32_t>(copy_request::partial))
    return fail(errc::unsupported, "unknown kind of log copy " + std::to_string(from.copy()));
  m.copy = static_cast<copy_request>(from.copy());
  m.entries.reserve(static_cast<std::size_t>(from.entries_size()));
  for (const wire::Entry& e : from.entries()) {
    if (e.kind() > static_cast<std::uint32_t>(entry_kind::voters)) {
      return fail(errc::unsupported, "unknown Raft entry type " + std::to_string(e.kind()));
    }
    m.entries.push_back({raft_index{e.index()}, raft_term{e.term()}, static_cast<entry_kind>(e.kind()),
                         make_payload(as_bytes(e.payload()))});
  }
  return message_body(std::move(m));
}

result<message_body> get(const wire::SnapshotRequest& from) {
  auto voters = get(from.voters());
  if (!voters) return voters.error();
  snapshot_request m;
  m.snapshot = {get(from.position()), std::move(*voters), get(from.voters().terms())};
  m.at_byte = from.at_byte();
  const bytes_view bytes = as_bytes(from.bytes());
  m.bytes.assign(bytes.begin(), bytes.end());
  m.last = from.last();
  return message_body(std::move(m));
}

result<message_body> get_body(const wire::Message& from) {
  switch (from.body_case()) {
    case wire::Message::kVoteRequest: {
      const auto& r = from.vote_request();
      return message_body(vote_request{get(r.last()), r.pre_vote(), r.transfer(), get(r.voter_directory())});
    }
    case wire::Message::kVoteResponse: {
      const auto& r = from.vote_response();
      return message_body(
          vote_response{r.pre_vote(), r.granted(), r.has_is_new() ? std::optional(r.is_new()) : std::nullopt});
    }
    case wire::Message::kAppendRequest: return get(from.append_request());
    case wire::Message::kAppendResponse: {
      const auto& r = from.append_response();
      const auto copy = std::min(r.copy(), static_cast<std::uint32_t>(copy_state::partial_needs_full));
      return message_body(append_response{r.accepted(), raft_index{r.match()}, raft_index{r.refused()}, get(r.hint()),
                                          raft_index{r.received()}, static_cast<copy_state>(copy)});
    }
    case wire::Message::kSnapshotRequest: return get(from.snapshot_request());
    case wire::Message::kSnapshotResponse: {
      const auto& r = from.snapshot_response();
      return message_body(snapshot_response{get(r.position()), r.next_byte(), r.installed()});
    }
    case wire::Message::kTimeoutNow: return message_body(timeout_now{});
    case wire::Message::kObserveRequest: {
      const auto& r = from.observe_request();
      return message_body(observe_request{get(r.last()), get(r.directory())});
    }
    case wire::Message::kObserveResponse:
      return message_body(observe_response{broker_id{from.observe_response().leader()}});
    case wire::Message::BODY_NOT_SET: break;
  }
  return fail(errc::unsupported, "this version does not support the Raft message type");
}

template <class Message>
bool parse(Message* to, bytes_view bytes) {
  return bytes.size() <= static_cast<std::size_t>(std::numeric_limits<int>::max()) &&
         to->ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

}  // namespace

std::vector<std::byte> encode(const message& m) {
  Arena arena;
  auto* to = Arena::CreateMessage<wire::Message>(&arena);
  to->set_from(m.from.value());
  to->set_to(m.to.value());
  to->set_term(m.term.value());
  if (!m.directory.is_zero()) put(to->mutable_directory(), m.directory);
  if (!m.log.is_zero()) put(to->mutable_log(), m.log);
  for (const log_fork& fork : m.forks) put(to->add_forks(), fork);
  for (const term_identity& term : m.terms) put(to->add_terms(), term);
  if (m.leader_time) to->set_leader_time(m.leader_time->time_since_epoch().count());
  std::visit([to](const auto& body) { put(to, body); }, m.body);
  return serialize(*to);
}

result<message> decode_message(bytes_view bytes) {
  Arena arena;
  auto* from = Arena::CreateMessage<wire::Message>(&arena);
  if (!parse(from, bytes)) return fail(errc::corrupt, "cannot parse the Raft message");
  auto body = get_body(*from);
  if (!body) return body.error();
  message m{broker_id{from->from()}, broker_id{from->to()}, raft_term{from->term()}, std::move(*body),
            get(from->directory()),  get(from->log()),      get(from->forks()),      get(from->terms())};
  if (from->has_leader_time()) m.leader_time = time_point(duration(from->leader_time()));
  return m;
}

std::vector<std::byte> encode(const voter_set& voters) {
  wire::VoterSet to;
  put(&to, voters);
  return serialize(to);
}

result<voter_set> decode_voters(bytes_view bytes) {
  wire::VoterSet from;
  if (!parse(&from, bytes)) return fail(errc::corrupt, "cannot parse the voter set");
  return get(from);
}

std::vector<std::byte> encode_snapshot_header(const snapshot_info& snapshot) {
  wire::VoterSet to;
  put(&to, snapshot);
  return serialize(to);
}

result<snapshot_info> decode_snapshot_header(bytes_view bytes, const log_position& position) {
  wire::VoterSet from;
  if (!parse(&from, bytes)) return fail(errc::corrupt, "cannot parse the voter set");
  auto voters = get(from);
  if (!voters) return voters.error();
  return snapshot_info{position, std::move(*voters), get(from.terms())};
}

}  // namespace jackdaw::raft
