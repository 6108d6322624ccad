// jackdaw record import
#include "jackdaw/admin/record_import.hpp"

#include <fcntl.h>
#include <sys/stat.h>

#include <cerrno>
#include <cstring>

#include "jackdaw/base/counted.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "jackdaw/base/shell_words.hpp"
#include "kit/record_format.hpp"
#include "kit/terminal.hpp"
#include "kit/text_input.hpp"
#include "record.hpp"
#include "record_registry.hpp"
#include "state_file.hpp"

namespace jackdaw::cli {
namespace {

struct import_command_options {
  std::string topic;
  std::string file;
  admin::import_options records;
  std::string encoding;
  std::string proto;
  bool is_dry_run = false;
  resume_options resume;
};

class import_source {
 public:
  explicit import_source(const std::string& path)
      : path_(path), fd_(::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK)) {
    struct stat status {};
    if (!fd_ || ::fstat(fd_.get(), &status) != 0) throw read_failure();
    if (!S_ISREG(status.st_mode)) throw usage(path + " is not a regular file; an import reads its input twice");
    size_ = status.st_size;
  }

  // `request.data` is valid until the next call.
  void load(import_request& request, std::int64_t position, std::size_t bytes) {
    buffer_.resize(bytes);
    std::size_t filled = 0;
    while (filled < bytes) {
      const ssize_t got =
          ::pread(fd_.get(), buffer_.data() + filled, bytes - filled, position + static_cast<std::int64_t>(filled));
      if (got < 0 && errno == EINTR) continue;
      if (got < 0) throw read_failure();
      if (got == 0) break;
      filled += static_cast<std::size_t>(got);
    }
    request.data = std::string_view(buffer_).substr(0, filled);
    request.is_last = filled < bytes || position + static_cast<std::int64_t>(filled) >= size_;
  }

  // A complete state file must not make the import of a new file with the same name look complete.
  std::string fingerprint() {
    std::uint64_t hash = 0;
    import_request chunk;
    for (std::int64_t position = 0; !chunk.is_last; position += std::ssize(chunk.data)) {
      load(chunk, position, import_chunk_bytes);
      hash = hash * 31 + crc32c(as_bytes(chunk.data));
    }
    return std::to_string(size_) + ' ' + std::to_string(hash);
  }

 private:
  failure read_failure() const {
    const std::string cause = std::strerror(errno);
    return {exit_status::failed, "cannot read " + path_ + ": " + cause};
  }

  std::string path_;
  net::unique_fd fd_;
  std::int64_t size_ = 0;
  std::string buffer_;
};

// Scripts compare this output, so it shows the exact bytes and nothing that depends on the time.
void print_validated_record(std::int64_t line, partition_id partition, const protocol::new_record& record) {
  protocol::json_printer out;
  out.begin_object();
  out.key("line");
  out.value(line);
  out.key("partition");
  out.value(partition);
  out.key("timestamp");
  record.timestamp.value < 0 ? out.null() : out.value(record.timestamp.value);
  print_bytes(out, "key", record.key);
  print_bytes(out, "value", record.value);
  out.key("headers");
  out.begin_array();
  for (const auto& header : record.headers) {
    out.begin_object();
    print_bytes(out, "key", as_bytes(header.key));
    print_bytes(out, "value", header.value);
    out.end_object();
  }
  out.end_array();
  out.end_object();
  context::print(out);
}

// The errors name the options as the console's API does.
failure with_import_flags(failure why) {
  for (std::string name : {"destination_schemas", "allow_missing_schema_ids", "ignore_field_columns", "bare_values",
                           "keep_timestamps", "keep_partitions", "allow_misplaced_tombstones"}) {
    const auto at = why.text.rfind(name);
    std::ranges::replace(name, '_', '-');
    if (at != std::string::npos) why.text.replace(at, name.size(), "--" + name);
  }
  return why;
}

import_progress validate_import_file(context& ctx, import_request request, import_source& source) {
  progress line;
  std::set<std::string> warned;
  import_progress step;
  step.wanted_bytes = import_chunk_bytes;
  while (!step.is_complete) {
    request.token = step.next_token;
    source.load(request, step.position, step.wanted_bytes);
    auto memory = cli_record_memory();
    auto next = attempt([&] { return validate_import(ctx.client(), request, memory); });
    if (!next) throw with_import_flags(next.error());
    step = std::move(*next);
    for (const auto& warning : step.warnings) {
      if (warned.insert(warning).second) warn_about_records(with_import_flags(usage(warning)).text);
    }
    if (line.is_due() && !request.on_validated) line.show(std::to_string(step.records) + " records validated");
  }
  return step;
}

void run_record_import(context& ctx, const import_command_options& o) {
  ctx.use = "produce " + word_for_shell(o.topic);
  const auto registry = o.records.uses_destination_schemas ? connect_registry(ctx) : connect_import_registry(ctx);
  import_request request{.topic = o.topic, .options = o.records, .registry = &registry};
  if (!o.proto.empty()) request.options.proto_file = read_text(o.proto);
  if (o.encoding == "utf-8") request.options.encoding = file_encoding::utf8;
  if (o.encoding == "windows-1252") request.options.encoding = file_encoding::windows_1252;
  if (o.encoding == "utf-16le") request.options.encoding = file_encoding::utf16le;
  if (o.encoding == "utf-16be") request.options.encoding = file_encoding::utf16be;
  import_source source(o.file);
  if (o.is_dry_run) {
    request.on_validated = print_validated_record;
    const auto records = static_cast<std::uint64_t>(validate_import_file(ctx, request, source).records);
    return ctx.note("dry run: " + counted(records, "record") + " validated; nothing was written");
  }
  state_file state(o.resume.state, o.resume.state.empty() ? "" : "import " + o.topic + ' ' + source.fingerprint());
  const auto start =
      state.saved() ? *state.saved() : write_checkpoint{validate_import_file(ctx, request, source).next_token};
  std::size_t wanted_bytes = import_chunk_bytes;
  run_write_steps(ctx, state, o.resume, start, [&](write_checkpoint& checkpoint, bool accepts_duplicates) {
    request.token = checkpoint.token;
    request.accepts_duplicates = accepts_duplicates;
    source.load(request, checkpoint.position, wanted_bytes);
    auto memory = cli_record_memory();
    const auto step = import_records(ctx.client(), request, memory);
    if (step.uncertain) return write_step_outcome{step.uncertain};
    for (const auto& one : step.rejected)
      warn_about_records("rejected line " + std::to_string(one.line) + ": " + one.reason);
    wanted_bytes = step.wanted_bytes;
    checkpoint = {step.next_token, step.position, step.records, checkpoint.rejected + std::ssize(step.rejected), 0,
                  step.is_complete};
    return write_step_outcome{};
  });
}

void declare_record_import(command verb, import_command_options& o) {
  auto& r = o.records;
  verb.add_option("topic", o.topic, "Destination topic").required();
  verb.add_option("file", o.file, "JSON Lines or CSV file").required().existing_file();
  verb.add_flag("--keep-timestamps", r.keeps_timestamps, "Use the file's timestamps (default: now)");
  verb.add_flag("--keep-partitions", r.keeps_partitions, "Use the file's partitions (default: by key hash)");
  verb.add_flag("--destination-schemas", r.uses_destination_schemas,
                "Serialize with the topic's latest schemas instead of the file's schema IDs");
  verb.add_flag("--allow-missing-schema-ids", r.allows_missing_schema_ids,
                "Accept data without a schema ID although the topic has a schema");
  verb.add_flag("--allow-misplaced-tombstones", r.allows_misplaced_tombstones,
                "Accept tombstones although the topic's keys follow no known hash");
  verb.add_flag("--ignore-field-columns", r.ignores_field_columns, "Ignore edits in CSV columns such as value.id");
  verb.add_flag("--bare-values", r.has_bare_values, "Each line is a JSON value for a record with a null key");
  verb.add_option("--encoding", o.encoding,
                  "Encoding of a file without a byte order mark (default: UTF-8, or else Windows-1252)")
      .one_of({"utf-8", "windows-1252", "utf-16le", "utf-16be"});
  verb.add_option("--proto", o.proto, "A .proto file for edited Protobuf rows without a schema ID").existing_file();
  verb.add_flag("--dry-run", o.is_dry_run, "Validate the file and print its records without writing them");
  declare_resume(verb, o.resume);
}

}  // namespace

void add_record_import(command noun, context& ctx) {
  add_verb<import_command_options>(noun, ctx, "import", "Validate a JSON Lines or CSV file and produce its records",
                                   declare_record_import, run_record_import);
}

}  // namespace jackdaw::cli
