// jackdaw reassign status, and waiting for moves
#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/directory_moves.hpp"
#include "jackdaw/admin/replication_throttle.hpp"
#include "jackdaw/base/counted.hpp"
#include "kit/terminal.hpp"
#include "reassign.hpp"

namespace jackdaw::cli {

namespace {

struct status_options {
  bool wait = false;
};

cell size_cell(const context& ctx, std::int64_t bytes) {
  return ctx.is_json() ? cell{bytes} : cell{format_bytes(static_cast<double>(bytes))};
}

void print_moves(context& ctx, net::client& client, const std::vector<ongoing_move>& moves, const throttle& limit) {
  const replica_sizes sizes = sizes_in_bytes(client, partitions_of(moves));
  if (!ctx.is_json()) {
    std::string text = counted(moves.size(), "partition") + (moves.size() == 1 ? " is" : " are") +
                       " being reassigned: " + progress_of(moves, sizes, client).describe();
    if (!limit.brokers.empty()) {
      text += ", throttled to " + format_bytes(static_cast<double>(limit.bytes_per_second)) + " per second per broker";
    }
    if (const auto balancing = describe_balancing_throttle(client, moves); !balancing.empty()) text += "; " + balancing;
    context::print(text + "\n\n");
  }
  table rows({{"topic"}, {"partition"}, {"replicas"}, {"copy_to"}, {"delete_from"}, {"copied", true}, {"of", true}});
  for (const auto& m : moves) {
    const copied_bytes bytes = progress_of(m, sizes, client).value_or(copied_bytes{});
    rows.add({m.partition.first, std::int64_t{m.partition.second.value()}, numbers(m.replicas), numbers(m.adding),
              numbers(m.removing), size_cell(ctx, bytes.done), size_cell(ctx, bytes.of)});
  }
  ctx.print(rows);
}

void status(context& ctx, const status_options& o) {
  if (o.wait) return wait_for_moves(ctx, std::nullopt);
  auto& client = ctx.client();
  auto moves = list_moves(client);
  auto limit = find_throttle(ctx.client());
  if (moves.empty()) {
    ctx.note("no reassignments in progress");
    if (limit.is_set())
      ctx.note(
          "a replication throttle is still set; if a reassignment set it, remove it with: jackdaw reassign status "
          "--wait");
  }
  if (const auto count = ctx.is_json() ? 0 : list_directory_moves(client, {}).size(); count != 0)
    ctx.note(counted(count, "replica") + " moving between log directories; see: jackdaw cluster log-dirs");
  if (!moves.empty() || ctx.is_json()) print_moves(ctx, client, moves, limit);
}

}  // namespace

bool wait_keeping_throttles(context& ctx, const std::optional<std::set<topic_partition>>& these) {
  auto& client = ctx.client();
  catch_interrupts();
  progress shown;
  for (;;) {
    auto all = list_moves(client);
    std::vector<ongoing_move> left;
    std::copy_if(all.begin(), all.end(), std::back_inserter(left),
                 [&](const auto& m) { return !these || these->contains(m.partition); });
    if (left.empty()) {
      shown.clear();
      return !all.empty();
    }
    if (shown.is_due()) {
      need(client.refresh_metadata(std::nullopt));
      const replica_sizes sizes = sizes_in_bytes(client, partitions_of(left));
      shown.show(counted(left.size(), "partition") + " remaining, " + progress_of(left, sizes, client).describe());
    }
    if (!pause(client)) {
      shown.clear();
      throw failure{
          exit_status::failed,
          "interrupted, but the reassignment continues; run jackdaw reassign status --wait or jackdaw reassign cancel"};
    }
  }
}

void wait_for_moves(context& ctx, const std::optional<std::set<topic_partition>>& these) {
  // Other reassignments still need the throttle.
  if (!wait_keeping_throttles(ctx, these)) remove_idle_throttle(ctx.client());
}

void wait_for_removal(context& ctx, const std::vector<std::int32_t>& brokers) {
  if (brokers.empty()) return;
  auto moves = list_moves(ctx.client());
  std::erase_if(moves, [&](const auto& m) {
    return std::ranges::none_of(brokers, [&](std::int32_t id) { return contains(m.removing, broker_id{id}); });
  });
  if (moves.empty()) return;
  ctx.note("waiting for " + counted(moves.size(), "reassignment") + " in progress");
  wait_for_moves(ctx, partitions_of(moves));
}

void add_reassign_status(command noun, context& ctx) {
  add_verb<status_options>(
      noun, ctx, "status", "Show reassignments in progress",
      [](command verb, status_options& o) {
        verb.add_flag("-w,--wait", o.wait, "Wait for all reassignments to complete, then remove their throttles");
      },
      status);
}

bool pause(net::client& client) {
  constexpr std::chrono::milliseconds between_looks{200};
  const auto until = net::client::clock::now() + between_looks;
  for (auto now = net::client::clock::now(); now < until && !interrupted(); now = net::client::clock::now()) {
    client.poll(std::chrono::ceil<std::chrono::milliseconds>(until - now));
  }
  return !interrupted();
}

}  // namespace jackdaw::cli
