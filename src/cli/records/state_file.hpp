// Files that are replaced atomically, and the state that lets an import or a resend resume after a crash.
#pragma once

#include "jackdaw/net/unique_fd.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

// Writes to a temporary file in the same directory, and removes it unless it is committed.
class staged_file {
 public:
  explicit staged_file(const std::string& path);
  ~staged_file();
  staged_file(const staged_file&) = delete;
  staged_file& operator=(const staged_file&) = delete;

  void append(std::string_view text);
  // Makes the content durable under `path`, which must be in the same directory.
  void commit(const std::string& path);

 private:
  std::string temporary_;
  net::unique_fd fd_;
};

struct write_checkpoint {
  std::string token;          // for the next step
  std::int64_t position = 0;  // in an import file
  std::int64_t written = 0;
  std::int64_t rejected = 0;
  std::int64_t skipped = 0;  // offsets
  bool is_complete = false;
};

struct resume_options {
  std::string state;
  bool accepts_duplicates = false;
};
void declare_resume(command verb, resume_options& o);

// Holds a lock on PATH.lock, so that two processes never continue from the same token.
class state_file {
 public:
  // An empty path saves nothing. `identity` describes the work, and an existing file must have the same.
  state_file(std::string path, std::string identity);

  const std::optional<write_checkpoint>& saved() const noexcept { return saved_; }
  void save(const write_checkpoint& checkpoint);
  bool is_persistent() const noexcept { return !path_.empty(); }

 private:
  std::string path_;
  std::string identity_;
  net::unique_fd lock_;
  std::optional<write_checkpoint> saved_;
};

struct write_step_outcome {
  std::optional<std::string> uncertain{};  // the checkpoint is then unchanged
  std::int64_t wait_ms = 0;
};
// Advances the checkpoint, or throws without changing it.
using checkpoint_step = std::function<write_step_outcome(write_checkpoint&, bool accepts_duplicates)>;

// Saves the checkpoint before each step and after the last. Prints the totals, and throws if records are missing.
void run_write_steps(context& ctx, state_file& state, const resume_options& o, write_checkpoint checkpoint,
                     const checkpoint_step& step);

}  // namespace jackdaw::cli
