// What readers may see.
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <tuple>
#include <unordered_map>
#include <utility>

#include "checker.hpp"

namespace jackdaw::sim {
namespace {

struct place_hash {
  std::size_t operator()(const std::pair<log_number, std::int64_t>& p) const noexcept {
    return static_cast<std::size_t>(p.second) * 0x9e3779b97f4a7c15ULL + p.first;
  }
};

// Whoever reads an offset, whenever, finds the same record there.
class readers_agree final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "readers agree"; }
  void on(const record_read& f) override { look(f.log, f.offset, f.record); }
  void on(const record_kept& f) override { look(f.log, f.offset, f.record); }

 private:
  void look(log_number log, offset at, std::uint64_t record) {
    const auto [found, is_new] = seen_.try_emplace({log, at.value()}, record);
    if (is_new || found->second == record) return;
    violated(fmt::format("at offset {} of log {} somebody read record {}, somebody else {}", at.value(), log,
                         found->second, record));
  }
  std::unordered_map<std::pair<log_number, std::int64_t>, std::uint64_t, place_hash> seen_;
};

// A reader gets offset after offset, without gaps (but in compacted logs) and never again. A consumer that may lag
// can miss deleted records, and no others.
class readers_skip_nothing final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "readers skip nothing"; }
  void on(const log_compacted& f) override { compacted_.insert(f.log); }
  void on(const record_read& f) override { look(f.reader, f.log, f.offset); }
  void on(const marker_read& f) override { look(f.reader, f.log, f.offset); }
  void on(const reader_may_lag& f) override { lagging_.insert(f.reader); }
  void on(const records_deleted& f) override { deleted_[f.log] = std::max(deleted_[f.log], f.before); }
  void on(const reader_thrown_back& f) override {
    // After an offset reset, a new leader of a mirror can still end before the consumer's position.
    if (may_miss(f.reader, f.log, std::min(f.at, offset{next_[{f.reader, f.log}]}))) return;
    violated(fmt::format("reader {} was told that there is no offset {} in log {}, after all offsets before it",
                         f.reader, f.at.value(), f.log));
  }

 private:
  bool may_miss(std::uint32_t reader, log_number log, offset at) {
    return lagging_.contains(reader) && at < deleted_[log];
  }
  void look(std::uint32_t reader, log_number log, offset at) {
    auto& next = next_[{reader, log}];
    if (at.value() < next || (at.value() > next && !compacted_.contains(log) && !may_miss(reader, log, at - 1)))
      violated(fmt::format("reader {} got offset {} of log {}, {} was to come", reader, at.value(), log, next));
    next = at.value() + 1;
  }
  std::map<std::pair<std::uint32_t, log_number>, std::int64_t> next_;
  std::set<log_number> compacted_;
  std::set<std::uint32_t> lagging_;
  std::map<log_number, offset> deleted_;
};

// As long as one process answers a reader, its high watermark only rises. Another's may be a little behind, but never
// below what was read: that is for readers_skip_nothing.
class high_watermark_only_rises final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "the high watermark only rises"; }
  void on(const watermark_seen& f) override {
    auto& last = last_[{f.reader, f.log}];
    if (last.first == f.source && f.high_watermark < last.second) {
      violated(fmt::format("reader {} saw the high watermark of log {} go from {} back to {}", f.reader, f.log,
                           last.second.value(), f.high_watermark.value()));
    }
    last = {f.source, f.high_watermark};
  }

 private:
  std::map<std::pair<std::uint32_t, log_number>, std::pair<std::uint64_t, offset>> last_;
};

// Whoever leads knows of what was committed long ago, after a restart of all, too: by its checkpoint, or from the
// leader that it followed. Only where nodes live long enough to write one, and aren't cut off.
class high_watermark_is_remembered final : public checker {
 public:
  using checker::on;
  std::string_view rule() const override { return "the high watermark is remembered"; }
  void on(const watermark_seen& f) override {
    if (f.when == duration{}) return;
    auto& log = logs_[f.log];
    while (!log.recent.empty() && log.recent.front().first + long_ago <= f.when) {
      log.known = std::max(log.known, log.recent.front().second);
      log.recent.pop_front();
    }
    if (f.high_watermark < log.known) {
      violated(fmt::format("reader {} was told that log {} is committed up to {}, which was {} long ago", f.reader,
                           f.log, f.high_watermark.value(), log.known.value()));
    }
    const bool is_news = log.recent.empty() || log.recent.back().second < f.high_watermark;
    if (is_news) log.recent.emplace_back(f.when, f.high_watermark);
  }

 private:
  static constexpr duration long_ago = std::chrono::seconds(15);
  struct watermarks {
    offset known{0};
    std::deque<std::pair<duration, offset>> recent;  // rising
  };
  std::map<log_number, watermarks> logs_;
};

}  // namespace

void add_reader_checkers(checker_list& to) {
  to.push_back(std::make_unique<readers_agree>());
  to.push_back(std::make_unique<readers_skip_nothing>());
  to.push_back(std::make_unique<high_watermark_only_rises>());
  to.push_back(std::make_unique<high_watermark_is_remembered>());
}

}  // namespace jackdaw::sim
