// Transactional producers, and how many of which kind.
#include <algorithm>
#include <memory>

#include "transactor.hpp"

namespace jackdaw::sim {
namespace {

constexpr option_rule transact_options[] = {
    {"clients", option_type::count, "2"},
    {"protocol", option_type::word, "new", "new old"},
    {"every", option_type::wait, "1ms-50ms"},
    {"batches", option_type::count, "1-12"},
    {"records", option_type::count, "1-3"},
    {"offsets", option_type::percent, "50%"},
    {"looks", option_type::percent, "20%"},
    {"aborts", option_type::percent, "20%"},
    {"takeovers", option_type::percent, "2%"},
    {"timeout", option_type::wait, "5s"},
    {"request_timeout", option_type::wait, "2s"},
    {"holds", option_type::wait, "0ms"},         // before EndTxn
    {"switches", option_type::percent, "100%"},  // to a random coordinator after a successful request
    {"gives_up", option_type::percent, "5%"},
    {"purges", option_type::percent, "0%"},         // aborts instead of a retry, and reuses the sequences
    {"keyed", option_type::word, "no", "no yes"}};  // yes: each record has a key of its own, for compacted topics

class transact final : public workload {
 public:
  transact(world& w, const scenario_line& line) {
    for (std::int64_t i = 0; i < line.options.count("clients"); ++i) {
      const auto seed = static_cast<std::uint64_t>(line.number) * 1000 + static_cast<std::uint64_t>(i) * 2;
      transactors_.push_back(std::make_unique<transactor>(w, line.options, seed));
    }
  }
  void start() override {
    for (auto& t : transactors_) t->start();
  }
  void finish() override {
    for (auto& t : transactors_) t->finish();
  }
  bool is_writer() const override { return true; }
  bool is_finished() const override {
    return std::all_of(transactors_.begin(), transactors_.end(), [](const auto& t) { return t->is_finished(); });
  }
  bool are_transactions_over() const override {
    return std::all_of(transactors_.begin(), transactors_.end(), [](const auto& t) { return t->is_over(); });
  }
  std::string what_is_left() const override {
    for (const auto& t : transactors_) {
      if (!t->is_finished()) return fmt::format("{} can't commit a transaction, or fetch its offset", t->id());
    }
    return {};
  }

 private:
  std::vector<std::unique_ptr<transactor>> transactors_;
};

}  // namespace

const workload_kind transact_workload{{"transact", transact_options},
                                      [](world& w, const scenario_line& line) -> std::unique_ptr<workload> {
                                        return std::make_unique<transact>(w, line);
                                      }};

}  // namespace jackdaw::sim
