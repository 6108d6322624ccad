// What became of each record, where the producer tells of batches.
#pragma once

#include <deque>
#include <functional>

#include "topic_writer.hpp"

namespace jackdaw::cli {

// `Note`: what the caller remembers of a record.
template <class Note>
class record_outcomes {
 public:
  // `why` is null for a record that is written. Called from within the producer, so it mustn't throw.
  using on_outcome = std::function<void(const Note&, offset, partition_id, const failure* why)>;

  // `writer` isn't used after this object's end.
  record_outcomes(topic_writer& writer, on_outcome tell) : writer_(writer), tell_(std::move(tell)) {
    writer.producer().when_queued([this](partition_id p) { waiting_[p].push_back(std::move(next_)); });
    writer.producer().when_delivered([this](const net::delivery& d) { on_batch_done(d, nullptr); });
    writer.producer().when_failed([this](const net::delivery& d, const error& cause) {
      failure why{exit_status::failed, cause.detail};
      why.code = d.code;
      on_batch_done(d, &why);
    });
  }
  record_outcomes(const record_outcomes&) = delete;
  record_outcomes& operator=(const record_outcomes&) = delete;

  void send(const protocol::new_record& record, Note note) {
    next_ = std::move(note);
    writer_.send(record);
  }

 private:
  // A batch can complete while an earlier one is being retried.
  void on_batch_done(const net::delivery& batch, const failure* why) {
    auto& notes = waiting_[batch.partition];
    const auto first = notes.begin() + batch.pending_before;
    for (std::int32_t n = 0; n < batch.records; ++n)
      tell_(first[n], batch.base_offset == no_offset ? no_offset : batch.base_offset + n, batch.partition, why);
    notes.erase(first, first + batch.records);
  }

  topic_writer& writer_;
  on_outcome tell_;
  Note next_;
  std::map<partition_id, std::deque<Note>> waiting_;
};

}  // namespace jackdaw::cli
