// Mistakes in transactions. Between a broker and its logs the linker puts the function below (--wrap, see
// CMakeLists.txt): it does what the product does, unless a mistake is planted.
#include <memory>
#include <span>

#include "jackdaw/log/partition_log.hpp"
#include "jackdaw/protocol/messages/add_partitions_to_txn.hpp"
#include "jackdaw/protocol/messages/end_txn.hpp"
#include "jackdaw/protocol/messages/offset_commit.hpp"
#include "jackdaw/protocol/messages/produce.hpp"
#include "jackdaw/protocol/messages/txn_offset_commit.hpp"
#include "jackdaw/protocol/messages/write_txn_markers.hpp"
#include "plant_frames.hpp"
#include "plants.hpp"
#include "sim_node.hpp"
#include "wrapped_symbols.hpp"

namespace jackdaw::sim {
namespace {

bool is_all_stable = false;  // of the one run that there is at a time in a process

}  // namespace

offset true_last_stable(const log::partition_log* log, offset high_watermark) asm("__real_" JACKDAW_LAST_STABLE);
offset seen_last_stable(const log::partition_log* log, offset high_watermark) asm("__wrap_" JACKDAW_LAST_STABLE);

offset seen_last_stable(const log::partition_log* log, offset high_watermark) {
  return is_all_stable ? high_watermark : true_last_stable(log, high_watermark);
}

namespace {

template <class Request>
frame_ptr frame_of(const protocol::request_header& header, const Request& request) {
  const auto bytes = protocol::encode_request_frame(header, request);
  return bytes ? unsized_copy(*bytes) : nullptr;
}

class unstable_reads final : public mistake {
 public:
  unstable_reads() { is_all_stable = true; }
  ~unstable_reads() override { is_all_stable = false; }
};

// What is to be aborted is committed, where the partition's leader isn't the coordinator.
class wrong_marker final : public mistake {
 public:
  frame_ptr request(sim_node&, const link_ptr&, frame_ptr frame) override {
    protocol::request_header header;
    auto asked = as<protocol::write_txn_markers_request>(frame, header);
    if (!asked) return frame;
    for (auto& m : asked->markers) m.transaction_result = true;
    return frame_of(header, *asked);
  }
};

// A transaction's offsets are committed when they come, whatever becomes of it.
class hasty_offsets final : public mistake {
 public:
  frame_ptr request(sim_node& n, const link_ptr& l, frame_ptr frame) override {
    protocol::request_header header;
    const auto asked = as<protocol::txn_offset_commit_request>(frame, header);
    if (!asked || l->from < first_client) return frame;
    protocol::txn_offset_commit_response answer;
    protocol::offset_commit_request plain;
    plain.group_id = asked->group_id;
    for (const auto& t : asked->topics) {
      auto& topic = answer.topics.emplace_back();
      auto& to = plain.topics.emplace_back();
      topic.name = to.name = t.name;
      for (const auto& p : t.partitions) {
        topic.partitions.emplace_back().partition_index = p.partition_index;
        auto& row = to.partitions.emplace_back();
        row.partition_index = p.partition_index;
        row.committed_offset = p.committed_offset;
        row.committed_metadata = "";
      }
    }
    const auto bytes = protocol::encode_response_frame(header.correlation_id, answer, header.api_version).bytes;
    n.net().answer(*l, unsized_copy(bytes));
    header.api_version = 7;
    return frame_of(header, plain);
  }
};

// A batch that isn't taken now is told as one that can't be.
class final_refusal final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::produce_request, protocol::produce_response>(
        request, std::move(frame), [](const protocol::produce_request& asked, protocol::produce_response& told) {
          if (!asked.transactional_id) return;
          for (auto& t : told.responses) {
            for (auto& p : t.partition_responses) {
              if (p.error_code != protocol::error_code::none)
                p.error_code = protocol::error_code::out_of_order_sequence_number;
            }
          }
        });
  }
};

// Whoever is told to wait though it has epoch 0 was given a new id, and the markers of its last transaction aren't
// written yet. It is told that it has no right to the transactional id.
class unknown_next_id final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    using protocol::error_code;
    const auto spoil = [](producer_epoch epoch, error_code& told) {
      if (epoch == producer_epoch{0} && told == error_code::concurrent_transactions)
        told = error_code::invalid_producer_id_mapping;
    };
    frame = changed_answer<protocol::add_partitions_to_txn_request, protocol::add_partitions_to_txn_response>(
        request, std::move(frame), [&](const auto& asked, auto& told) {
          for (std::size_t i = 0; i < told.results_by_transaction.size(); ++i) {
            for (auto& t : told.results_by_transaction[i].topic_results) {
              for (auto& p : t.results_by_partition)
                spoil(asked.transactions.at(i).producer_epoch, p.partition_error_code);
            }
          }
        });
    frame = changed_answer<protocol::produce_request, protocol::produce_response>(
        request, std::move(frame), [&](const auto& asked, auto& told) {
          for (std::size_t i = 0; i < told.responses.size(); ++i) {
            for (std::size_t j = 0; j < told.responses[i].partition_responses.size(); ++j) {
              const auto& records = asked.topic_data.at(i).partition_data.at(j).records;
              if (records)
                spoil(protocol::batch_view(records->bytes()).producer_epoch(),
                      told.responses[i].partition_responses[j].error_code);
            }
          }
        });
    return changed_answer<protocol::txn_offset_commit_request, protocol::txn_offset_commit_response>(
        request, std::move(frame), [&](const auto& asked, auto& told) {
          for (auto& t : told.topics) {
            for (auto& p : t.partitions) spoil(asked.producer_epoch, p.error_code);
          }
        });
  }
};

// At the end of its epochs a producer isn't told its next id, and goes on with the old one.
class forgotten_next_id final : public mistake {
 public:
  frame_ptr answered(sim_node&, const frame_ptr& request, frame_ptr frame) override {
    return changed_answer<protocol::end_txn_request, protocol::end_txn_response>(
        request, std::move(frame), [](const protocol::end_txn_request& asked, protocol::end_txn_response& told) {
          if (told.producer_id < producer_id{0} || told.producer_id == asked.producer_id) return;
          told.producer_id = asked.producer_id;
          told.producer_epoch = asked.producer_epoch;
          ++told.producer_epoch;
        });
  }
};

template <class Mistake>
std::unique_ptr<mistake> transaction_mistake() {
  return std::make_unique<Mistake>();
}

constexpr plant transaction_plants[] = {
    {"unstable-reads", "who reads only what is committed gets what is there", "transactions",
     transaction_mistake<unstable_reads>},
    {"wrong-marker", "an aborted transaction is committed in some of its partitions", "transactions",
     transaction_mistake<wrong_marker>},
    {"hasty-offsets", "a transaction's offsets are committed before its end", "transactions",
     transaction_mistake<hasty_offsets>},
    {"refuse-for-good", "producers hear of a batch that isn't taken now that it never will be", "transactions",
     transaction_mistake<final_refusal>},
    {"refuse-next-id", "a producer's new id counts for nothing until the markers of its last transaction are written",
     "transactions", transaction_mistake<unknown_next_id>},
    {"forget-next-id", "a producer that has used up its epochs isn't told its new id", "transactions",
     transaction_mistake<forgotten_next_id>},
};

}  // namespace

std::span<const plant> plants_of_transactions() { return transaction_plants; }

}  // namespace jackdaw::sim
