#include "snapshot_transfer.hpp"

#include "context/waits.hpp"
#include "quorum.hpp"

namespace jackdaw::broker {

namespace {

constexpr std::size_t piece_bytes = 1 << 20;

}  // namespace

// A quorum that closes waits for these tasks.
void snapshot_transfer::spawn(task<> work) {
  tasks_.spawn(std::move(work), [this](bool has_finished) {
    if (has_finished) quorum_.go_on_closing();
  });
}

task<> snapshot_transfer::read_and_send(raft::ready::snapshot_send piece) {
  const auto directory = quorum_.directory();
  auto read = co_await on_worker(shard_, work_class::quorum, [&, &disk = shard_.disk()] {
    return read_snapshot_bytes(disk, directory, piece.snapshot.position, piece.at_byte, piece_bytes);
  });
  if (!quorum_.is_open() || !quorum_.raft()->is_leader()) co_return;
  if (!read) co_return quorum_.raft_->snapshot_refused(piece.snapshot.position, shard_.now.steady);
  quorum_.send(quorum_.raft()->snapshot_piece(piece, std::move(read->bytes), read->is_last));
}

// What can't be removed is after the next snapshot.
void snapshot_transfer::remove_old() {
  std::vector<raft::log_position> sent;
  for (const auto& [id, p] : quorum_.raft()->followers()) {
    if (p.state == raft::progress::mode::snapshot) sent.push_back(p.snapshot.position);
  }
  shard_.env.run_on_worker(
      work_class::removal,
      [sent = std::move(sent), newest = quorum_.raft()->snapshot().position, directory = quorum_.directory(),
       &disk = shard_.disk()] { static_cast<void>(remove_old_snapshots(disk, directory, newest, sent)); },
      [] {});
}

void snapshot_transfer::receive(raft::snapshot_request piece) {
  // A piece of an abandoned transfer is still being written. On a hung disk, each restart would block another worker.
  if (is_writing_) return quorum_.raft_->snapshot_refused(piece.snapshot.position, shard_.now.steady);
  is_writing_ = true;
  spawn(write_piece(std::move(piece)));
}

task<> snapshot_transfer::write_piece(raft::snapshot_request piece) {
  const auto directory = quorum_.directory();
  const auto position = piece.snapshot.position;
  const auto written = co_await on_worker(shard_, work_class::quorum, [&, &disk = shard_.disk()] {
    if (piece.at_byte == 0) static_cast<void>(remove_partial_snapshots(disk, directory));
    auto kept = keep_snapshot_bytes(disk, directory, position, piece.at_byte, piece.bytes);
    if (!kept) static_cast<void>(remove_partial_snapshots(disk, directory));
    return kept;
  });
  is_writing_ = false;
  if (!quorum_.is_open()) co_return;
  if (written && piece.last) co_return spawn(install(position));
  if (written) {
    quorum_.raft_->snapshot_piece_written(position, piece.at_byte + piece.bytes.size(), shard_.now.steady);
  } else {
    shard_.log(log_level::error, "Failed to receive a metadata snapshot: " + to_string(written.error()));
    quorum_.raft_->snapshot_refused(position, shard_.now.steady);
  }
  quorum_.pump();
}

// The snapshot is durable, and has its name, before raft hears of it.
task<> snapshot_transfer::install(raft::log_position position) {
  const auto directory = quorum_.directory();
  auto loaded = co_await on_worker(shard_, work_class::quorum,
                                   [&, &disk = shard_.disk()] { return finish_snapshot(disk, directory, position); });
  if (!quorum_.is_open()) co_return;
  if (loaded) {
    quorum_.installed(std::move(*loaded));
    co_return remove_old();
  }
  shard_.log(log_level::error, "Failed to load a metadata snapshot: " + to_string(loaded.error()));
  quorum_.raft_->snapshot_refused(position, shard_.now.steady);
  quorum_.pump();
}

}  // namespace jackdaw::broker
