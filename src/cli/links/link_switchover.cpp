// jackdaw link promote|failover|failback|recopy
#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/admin/arguments.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/terminal.hpp"
#include "link_options.hpp"
#include "switchover_attempts.hpp"

namespace jackdaw::cli {
namespace {

struct switchover_options {
  std::string name;
  text_option topics;
  bool fence = false;
  bool no_fence = false;
  bool allow_stale_offsets = false;
  bool allow_mirror_source = false;
  bool allow_deleted_records = false;
  bool allow_local_acls = false;
  std::string quiet_period = "2s";
  std::string wait = "10s";
  bool execute = false;
};

void print_switchover_table(context& ctx, const link_result& result, link::action action) {
  const bool is_failback = action == link::action::failback;
  const bool has_lag = !is_failback && action != link::action::recopy;
  std::vector<column> columns{{"topic"}, {"outcome"}, {"partitions"}};
  if (is_failback) {
    columns.push_back({"offsets_to_quarantine", true});
  } else if (has_lag) {
    columns.insert(columns.end(), {{"lag_records", true}, {"lag", true}, {"open_transactions"}});
  }
  table rows(std::move(columns));
  for (const auto& t : result.topics) {
    std::vector<cell> row{t.topic, std::string(outcome_name(t.outcome)), std::int64_t{t.partitions}};
    if (is_failback || has_lag) row.push_back(if_known(t.lag_records));
    if (has_lag) row.insert(row.end(), {lag_in_seconds(t.lag_ms), std::int64_t{t.open_transactions}});
    rows.add(std::move(row));
  }
  if (!rows.empty()) ctx.print(rows);
  print_topic_messages(result);
}

std::int32_t skipped_promotion_checks(const switchover_options& o) {
  using check = link::promotion_check;
  const auto bit = [](bool is_set, check which) { return is_set ? static_cast<std::int32_t>(which) : 0; };
  return bit(o.allow_stale_offsets, check::stale_offsets) | bit(o.allow_mirror_source, check::mirror_source) |
         bit(o.allow_deleted_records, check::deleted_records) | bit(o.allow_local_acls, check::local_acls) |
         bit(o.no_fence, check::fence);
}

// Sends the request until it settles, and prints the topics of the last response.
switchover_outcome run_switchover(context& ctx, const switchover_options& o, link::action action,
                                  std::string_view verb) {
  link_request request{.name = o.name, .action = action, .validate_only = !o.execute};
  request.skipped_checks = skipped_promotion_checks(o);
  request.quiet_period = std::chrono::milliseconds(need(parse_duration_ms(o.quiet_period)));
  const std::chrono::milliseconds wait(need(parse_duration_ms(o.wait)));
  if (o.topics.is_given) {
    check_topics_pattern(o.topics.value);
    request.topics = o.topics.value;
  }
  auto out = repeat_switchover(ctx, request, wait);
  if (out.result.topics.empty() && out.error) return out;
  if (ctx.is_json()) {
    print_link_json(request, verb, out.result);
  } else {
    print_switchover_table(ctx, out.result, action);
    if (action == link::action::promote || action == link::action::failover) print_report(out.result.report);
    print_link_warnings(out.result.warnings);
  }
  return out;
}

// Why the switchover did not complete, with the reason of one topic. Nothing if it did, or if the plan is feasible.
std::optional<failure> switchover_failure(const switchover_options& o, const switchover_outcome& out) {
  if (out.error) return out.error;
  const auto example = [&out](link::topic_outcome outcome) {
    const auto found = std::ranges::find(out.result.topics, outcome, &link_topic_result::outcome);
    return found == out.result.topics.end() ? std::string() : fmt::format(" ({}: {})", found->topic, found->message);
  };
  if (const auto rejected = out.result.count(link::topic_outcome::rejected); rejected != 0)
    return failure(exit_status::failed, "Rejected " + count_topics(rejected) + example(link::topic_outcome::rejected));
  if (!o.execute || out.result.count(link::topic_outcome::done) == out.result.topics.size()) return std::nullopt;
  return failure(
      exit_status::failed,
      fmt::format("{} while waiting for {}{}", interrupted() ? "Interrupted" : "Timed out after " + o.wait,
                  count_topics(out.result.count(link::topic_outcome::waiting)), example(link::topic_outcome::waiting)));
}

// Leaves out the topics that were promoted earlier, which must stay fenced.
std::string unfence_advice(const link_result& result) {
  constexpr std::size_t listed_max = 20;
  std::vector<std::string> topics;
  for (const auto& t : result.topics) {
    if (t.outcome != link::topic_outcome::done) topics.push_back(word_for_shell(t.topic));
  }
  const bool is_listed = !topics.empty() && topics.size() <= listed_max;
  return fmt::format(
      ". If the source was fenced, the ACL DENY User:* WRITE remains there on {}. To allow writes there again, "
      "run{}: jackdaw -b SOURCE acl remove '*' write --deny --topic {}",
      is_listed ? fmt::format("{}", fmt::join(topics, ", ")) : "the selected topics",
      topics.size() == 1 ? "" : " for each topic", topics.size() == 1 ? topics.front() : "TOPIC");
}

// What a failed `promote --execute` leaves behind.
std::string promotion_aftermath(const switchover_options& o, const switchover_outcome& out) {
  const auto is_unfenceable = [](const link_topic_result& t) {
    return t.outcome == link::topic_outcome::rejected && t.message.find("--no-fence") != std::string::npos;
  };
  if (!out.error) {
    const bool may_be_fenced = !o.no_fence && std::ranges::none_of(out.result.topics, is_unfenceable);
    return ". Nothing was promoted; it is safe to run the command again" +
           (may_be_fenced ? unfence_advice(out.result) : "");
  }
  if (!is_transient_link_failure(*out.error) && out.result.topics.empty()) return {};
  // A lost attempt may have succeeded. Removing the fence would then leave both clusters writable, so it is not
  // advised.
  return fmt::format(
      ". It is safe to run the command again{}. To check which topics are promoted: jackdaw link describe {}",
      o.no_fence ? "" : "; if the source was fenced, it remains so", o.name);
}

void print_switchover_summary(const context& ctx, const std::string& text) {
  if (!ctx.is_json()) context::print(text + "\n");
}

// Also true of the topics that an earlier command switched: "2 topics are".
std::string topics_are(std::size_t count) { return count_topics(count) + (count == 1 ? " is" : " are"); }

// The count is also unknown for a topic that was a mirror already.
bool may_have_diverged(const link_topic_result& topic) {
  return topic.lag_records > 0 || (topic.lag_records < 0 && topic.outcome != link::topic_outcome::done);
}

void run_link_promote(context& ctx, const switchover_options& o) {
  if (o.fence && o.no_fence) throw failure(exit_status::usage, "Specify only one of --fence and --no-fence");
  const auto out = run_switchover(ctx, o, link::action::promote, "promote");
  if (auto why = switchover_failure(o, out)) {
    if (o.execute) why->text += promotion_aftermath(o, out);
    throw failure(*why);
  }
  if (o.execute)
    return print_switchover_summary(ctx,
                                    topics_are(out.result.topics.size()) + " promoted and writable on this cluster.");
  print_switchover_summary(
      ctx, fmt::format("Nothing was changed. Add --execute to {}wait for zero lag and promote {}.",
                       o.no_fence ? "" : "block writes at the source, ",
                       count_topics(out.result.topics.size() - out.result.count(link::topic_outcome::done))));
}

void run_link_failover(context& ctx, const switchover_options& o) {
  const auto out = run_switchover(ctx, o, link::action::failover, "failover");
  if (const auto why = switchover_failure(o, out)) throw failure(*why);
  const auto& topics = out.result.topics;
  print_switchover_summary(ctx, "The lag is the last known one. Records that were not copied stay only at the source.");
  if (std::ranges::any_of(topics, [](const auto& t) { return t.open_transactions != 0; }))
    print_switchover_summary(ctx, "OPEN TRANSACTIONS counts the partitions whose open transactions a failover aborts.");
  if (o.execute) {
    return print_switchover_summary(
        ctx, fmt::format("{} promoted and writable on this cluster.{}", topics_are(topics.size()),
                         o.topics.is_given ? "" : " The link is paused."));
  }
  print_switchover_summary(ctx, fmt::format("Nothing was changed. Add --execute to make {} writable{}.",
                                            count_topics(topics.size() - out.result.count(link::topic_outcome::done)),
                                            o.topics.is_given ? "" : " and pause the link"));
}

void run_link_failback(context& ctx, const switchover_options& o) {
  const auto out = run_switchover(ctx, o, link::action::failback, "failback");
  if (const auto why = switchover_failure(o, out)) throw failure(*why);
  const auto& topics = out.result.topics;
  if (std::ranges::any_of(topics, may_have_diverged)) {
    print_switchover_summary(ctx, o.execute
                                      ? "The records that the source never received are quarantined. To list them, run "
                                        "on each broker: jackdaw log orphans LOG_DIR"
                                      : "The records that the source never received will be quarantined, not deleted.");
  }
  if (o.execute)
    return print_switchover_summary(
        ctx, fmt::format("{} read-only here and mirrored by link {}.", topics_are(topics.size()), o.name));
  print_switchover_summary(ctx, fmt::format("Nothing was changed. Add --execute to mirror {} from the new primary.",
                                            count_topics(topics.size() - out.result.count(link::topic_outcome::done))));
}

void run_link_recopy(context& ctx, const switchover_options& o) {
  const auto out = run_switchover(ctx, o, link::action::recopy, "recopy");
  if (const auto why = switchover_failure(o, out)) throw failure(*why);
  const auto count = count_topics(out.result.topics.size());
  print_switchover_summary(
      ctx, o.execute ? fmt::format("Copying {} again. To follow the progress: jackdaw link describe {}", count, o.name)
                     : fmt::format("Nothing was changed. Stop the consumers here, then add --execute to quarantine "
                                   "all records of {} and copy every partition again.",
                                   count));
}

// Returns --topics.
option add_switchover_options(command verb, switchover_options& o, std::string_view topics_help) {
  add_link_name(verb, o.name);
  verb.add_flag("--execute", o.execute, "Carry out the plan (default: only print it)");
  return verb.add_option("--topics", o.topics.value, topics_help).notes_given(o.topics.is_given);
}

void add_promote_options(command verb, switchover_options& o) {
  o.wait = "60s";
  add_switchover_options(verb, o, "Mirror topics to promote: a regular expression that matches whole names").required();
  verb.add_flag("--fence", o.fence, "First block writes at the source with the ACL DENY User:* WRITE (default)");
  verb.add_flag("--no-fence", o.no_fence, "Leave the source writable; records written there later are not copied");
  verb.add_option("--quiet-period", o.quiet_period, "How long the source's end offsets must not move").show_default();
  verb.add_option("--wait", o.wait, "How long to wait for zero lag and for open transactions").show_default();
  verb.add_flag("--allow-stale-offsets", o.allow_stale_offsets,
                "Promote even if a group is behind its offset at the source, or has a pending commit there");
  verb.add_flag("--allow-mirror-source", o.allow_mirror_source,
                "Promote even if the source topic is itself a mirror that is not up to date");
  verb.add_flag("--allow-deleted-records", o.allow_deleted_records,
                "Promote even if the mirror still has records that the source has deleted");
  verb.add_flag("--allow-local-acls", o.allow_local_acls,
                "Promote after a failback even if this cluster has ALLOW ACLs that the source lacks");
  verb.footer("Promotes all selected topics or none. It is safe to run the command again.");
}

void add_failover_options(command verb, switchover_options& o) {
  add_switchover_options(verb, o, "Mirror topics: a regular expression (default: all, and the link is paused)");
  verb.footer(
      "Does not contact the source. Records that were not copied are missing, and open transactions are aborted.\n"
      "If the source is reachable, use promote.");
}

void add_failback_options(command verb, switchover_options& o) {
  add_switchover_options(verb, o, "Topics: a regular expression that matches whole names (default: all)");
  verb.add_option("--wait", o.wait, "How long to retry topics that are not ready").show_default();
  verb.add_flag("--allow-local-acls", o.allow_local_acls,
                "Fail back even if this cluster has ALLOW ACLs that the source lacks");
  verb.footer(
      "Run it on the old primary, after creating a link there from the new primary. Records that the new primary\n"
      "never received are quarantined; see: jackdaw log orphans");
}

void add_recopy_options(command verb, switchover_options& o) {
  add_switchover_options(verb, o, "Topics to copy again: a regular expression that matches whole names").required();
  verb.footer(
      "Keeps each topic, its ID and its groups' offsets. Rewinds groups that have read records that the source lost.\n"
      "The records of all its partitions are quarantined; see: jackdaw log orphans\n"
      "Stop its consumers until the lag is zero. Also mirrors a topic again that was deleted after its promotion.");
}

}  // namespace

void add_link_switchover(command noun, context& ctx) {
  add_verb<switchover_options>(noun, ctx, "promote",
                               "Make mirror topics writable once they have all of the source's records",
                               add_promote_options, run_link_promote);
  add_verb<switchover_options>(noun, ctx, "failover",
                               "Make mirror topics writable immediately, when the source is lost", add_failover_options,
                               run_link_failover);
  add_verb<switchover_options>(noun, ctx, "failback", "Turn the old primary's topics into mirrors of the new primary",
                               add_failback_options, run_link_failback);
  add_verb<switchover_options>(noun, ctx, "recopy", "Repair mirror topics by copying them again from the start",
                               add_recopy_options, run_link_recopy);
}

}  // namespace jackdaw::cli
