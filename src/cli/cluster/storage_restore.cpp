#include "storage_restore.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <thread>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/admin/seeded_random.hpp"
#include "jackdaw/net/outlets.hpp"
#include "jackdaw/restore/seed.hpp"
#include "jackdaw/tier/earlier_store.hpp"
#include "remote_options.hpp"
#include "restore_report.hpp"

namespace jackdaw::cli {
namespace {

struct storage_restore_options {
  remote_options remote;
  std::string root;
  std::string before;
  bool has_before = false;
  std::vector<std::int32_t> brokers;
  bool latest = false;
  bool allow_incomplete_transactions = false;
  bool execute = false;
};

void run_survey_jobs(std::size_t count, const std::function<void(std::size_t)>& job) {
  constexpr std::size_t concurrent_requests = 32;
  std::atomic<std::size_t> next = 0;
  std::vector<std::jthread> threads(std::min(count, concurrent_requests));
  for (auto& thread : threads) {
    thread = std::jthread([&] {
      for (auto i = next++; i < count; i = next++) job(i);
    });
  }
}

std::vector<cell> describe_root(context& ctx, tier::object_store& bucket, const std::string& root) {
  const auto snapshot = restore::load_snapshot(bucket, root);
  if (!snapshot) {
    ctx.warn(snapshot.error().detail);
    return {root, cell(), cell(), cell(), cell()};
  }
  const auto& image = *snapshot->image;
  std::int64_t bytes = 0;
  for (const auto& [id, topic] : image.remote_topics()) {
    for (const auto& [partition, remote] : topic.logs) bytes += remote->size_bytes();
  }
  const auto& roots = image.remote_roots();
  return {root, admin::format_time(snapshot->taken_at.value), static_cast<std::int64_t>(image.topic_count()), bytes,
          roots.size() > 1 ? cell(roots[roots.size() - 2]) : cell()};
}

void reject_incomplete_transactions(const restore::survey& bucket) {
  constexpr std::size_t listed_max = 20;
  const auto& torn = bucket.torn_partitions;
  if (torn.empty()) return;
  std::vector<std::string> listed(torn.begin(), torn.end());
  if (listed.size() > listed_max) {
    listed.resize(listed_max);
    listed.push_back(fmt::format("and {} more", torn.size() - listed_max));
  }
  const auto advice = bucket.are_checkpoints_outdated ? fmt::format("{}. ", outdated_checkpoints_advice) : "";
  throw failure{exit_status::failed,
                fmt::format("cannot restore: committed transactions can be incomplete in {}, because {}; nothing was "
                            "changed. {}To accept incomplete transactions, add --allow-incomplete-transactions",
                            fmt::join(listed, ", "),
                            bucket.checkpoint ? "these partitions cannot be restored to the checkpoint"
                                              : "the bucket has no complete checkpoint",
                            advice)};
}

void restore_cluster(context& ctx, const storage_restore_options& o) {
  const timestamp_ms before{o.has_before ? need(admin::parse_time_ms(o.before, net::system_now().wall.value)) : 0};
  const auto bucket = open_remote_store(remote_settings(o.remote));
  tier::earlier_store earlier(*bucket, before);
  tier::object_store& source = o.has_before ? earlier : *bucket;
  if (o.has_before) ctx.note("Ignoring objects that were written at or after " + admin::format_time(before.value));
  restore_report report;
  report.url = bucket->url();
  const auto survey = o.latest ? restore::survey_latest : restore::survey_at_checkpoint;
  auto surveyed = from_bucket(survey(source, select_root(ctx, *bucket, o.root), run_survey_jobs));
  report.source = std::move(surveyed.source);
  report.bucket = std::move(surveyed.bucket);
  const std::vector<broker_id> brokers(o.brokers.begin(), o.brokers.end());
  report.plan = need(restore::make_plan(report.source, report.bucket, brokers, net::system_now().wall));
  if (!ctx.is_json()) context::print(restore_text(report));
  std::string cluster_id;
  if (o.execute) {
    if (!o.allow_incomplete_transactions) reject_incomplete_transactions(report.bucket);
    auto random = seeded_random();
    cluster_id = restore::make_cluster_id(random_uuid(random));
    from_bucket(restore::store_plan(*bucket, report.plan, report.bucket, cluster_id, run_survey_jobs));
  }
  if (ctx.is_json()) return context::print(restore_json(report, cluster_id));
  if (!o.execute) return context::print("\nNothing was changed. Add --execute to prepare the restore.\n");
  context::print(
      fmt::format("\nRestore prepared. Start all brokers and controllers with empty data directories,\n"
                  "the original security and retention settings, and:\n"
                  "  jackdaw.cluster.id={}\n  jackdaw.remote.storage.url={}\n",
                  cluster_id, report.url));
}

}  // namespace

// The newest root can be a trial, or an empty cluster that started on new disks, so only the operator can choose.
std::string select_root(context& ctx, tier::object_store& bucket, const std::string& wanted) {
  const auto roots = from_bucket(restore::list_roots(bucket));
  if (roots.empty()) {
    throw failure{exit_status::not_found,
                  "no cluster found in " + bucket.url() + "; use the original cluster's jackdaw.remote.storage.url"};
  }
  if (std::ranges::find(roots, wanted) != roots.end()) return wanted;
  if (wanted.empty() && roots.size() == 1) return roots.front();
  table rows({{"root"}, {"snapshot_time"}, {"topics"}, {"remote_bytes"}, {"restored_from"}});
  for (const auto& root : roots) rows.add(describe_root(ctx, bucket, root));
  // Never truncated: the operator copies a root from here.
  ctx.is_json() ? ctx.print(rows) : context::print(rows.text(0));
  if (!wanted.empty()) throw failure{exit_status::not_found, "unknown root " + wanted + "; select one of those listed"};
  throw usage(fmt::format("{} contains {} clusters; select one with --root", bucket.url(), roots.size()));
}

void add_storage_restore(command noun, context& ctx) {
  add_verb<storage_restore_options>(
      noun, ctx, "restore", "Prepare a new cluster from the tiered storage bucket of a lost one",
      [](command verb, storage_restore_options& o) {
        add_remote_options(verb, o.remote, "--from");
        verb.add_option("--root", o.root, "Cluster to restore, if the bucket contains several");
        verb.add_option("--before", o.before,
                        "Ignore objects written at or after this time, such as those of a copy of the cluster")
            .notes_given(o.has_before);
        verb.add_option("--brokers", o.brokers, "Broker IDs of the new cluster (default: the original IDs)")
            .delimiter(',');
        verb.add_flag("--latest", o.latest,
                      "Restore all uploaded records instead of the last checkpoint; transactions can be incomplete");
        verb.add_flag("--allow-incomplete-transactions", o.allow_incomplete_transactions,
                      "Restore even if partitions can lack part of a committed transaction");
        verb.add_flag("--execute", o.execute,
                      "Store the new cluster's metadata in the bucket and print its cluster ID");
        verb.footer(
            "Run this command once, on any machine. It changes no existing object and no data directory.\n"
            "See docs/operations/restore.md.");
      },
      restore_cluster);
}

}  // namespace jackdaw::cli
