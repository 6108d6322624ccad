#include "jackdaw/admin/record_import.hpp"

#include "batch_search.hpp"
#include "import_encoder.hpp"
#include "jackdaw/base/crc32c.hpp"
#include "record_requests.hpp"
#include "token_text.hpp"

namespace jackdaw::admin {
namespace {

std::vector<protocol::record_header> imported_header_views(const imported_record& record) {
  std::vector<protocol::record_header> views;
  for (const auto& header : record.headers)
    views.push_back({header.key, header.value ? std::optional(as_bytes(*header.value)) : std::nullopt});
  return views;
}

protocol::new_record imported_content(const imported_record& record, std::span<const protocol::record_header> headers,
                                      std::int64_t now_ms) {
  protocol::new_record content{{record.timestamp.value_or(now_ms)}, std::nullopt, std::nullopt, headers};
  if (record.key) content.key = as_bytes(*record.key);
  if (record.value) content.value = as_bytes(*record.value);
  return content;
}

class import_step {
 public:
  import_step(net::client& client, const import_request& request, record_memory& memory)
      : client_(client),
        request_(request),
        memory_(memory),
        registry_(request.registry != nullptr ? *request.registry : cluster_registry(client)) {
    const auto partitions = load_record_topic(client, request.topic).partitions.size();
    const auto checksum = import_options_checksum(request.topic, request.options);
    memory.hold(record_memory::positions, 8 * request.token.size());
    token_ = request.token.empty() ? import_token{checksum, false, static_cast<std::int32_t>(partitions)}
                                   : decode_import_token(request.token);
    if (token_.options_checksum != checksum)
      throw usage("The token belongs to another topic or to other import options. Validate the file again.");
  }

  import_progress validate() {
    if (token_.is_validated) throw usage("The validation is complete. Use its token to import the file.");
    if (request_.token.empty()) {
      token_.subjects = {load_subject(protocol::record_part::key), load_subject(protocol::record_part::value)};
      choose_key_hash();
    }
    out_.records = token_.rows;
    auto block = read_next_block();
    if (!block) return finish(std::min(std::max(2 * request_.data.size(), import_chunk_bytes), block_bytes_max()));
    const auto records = encode(*block, true);
    add_preview(records);
    for (const auto& record : records) {
      if (!request_.on_validated) break;
      request_.on_validated(record.line, record.partition, imported_content(record, imported_header_views(record), -1));
    }
    out_.warnings.insert(out_.warnings.end(), block->warnings.begin(), block->warnings.end());
    const auto bytes = request_.data.substr(0, block->consumed_bytes);
    if (!bytes.empty()) token_.blocks.push_back({bytes.size(), crc32c(as_bytes(bytes))});
    advance(*block, bytes.size());
    out_.records = token_.rows;
    out_.is_complete = request_.is_last && bytes.size() == request_.data.size();
    // Blocks of short rows are small, and the client sends all bytes after a block again.
    if (!out_.is_complete) return finish(std::min(import_chunk_bytes, bytes.size() + bytes.size() / 4 + 4096));
    if (token_.rows == 0) throw file_without_records(token_.dialect);
    token_.is_validated = true;
    token_.rejects_tombstones = false;
    token_.position = token_.rows = 0;
    token_.dialect = {};
    return finish(token_.blocks.empty() ? 0 : token_.blocks.front().bytes);
  }

  import_progress write() {
    if (!token_.is_validated) throw usage("Validate the whole file first, and import it with the last token.");
    if (!token_.writes) {
      token_.writes = begin_writes(client_, {request_.topic});
    } else if (token_.writes->topics.size() != 1 || token_.writes->topics[0].name != request_.topic) {
      throw state_token_reader::invalid();
    } else if (request_.accepts_duplicates) {
      // The client must have the new producer ID before it is used, or a repeated step would get yet another one.
      token_.writes = renew_writes(client_, std::move(*token_.writes));
    } else if (!token_.blocks.empty()) {
      write_block(token_.blocks.front());
    }
    out_.records = token_.written;
    out_.is_complete = token_.blocks.empty();
    return finish(out_.is_complete ? 0 : token_.blocks.front().bytes);
  }

 private:
  std::size_t block_bytes_max() const {
    return std::clamp<std::size_t>(memory_.capacity() / 12, 2 * import_chunk_bytes, 256 << 20);
  }

  void choose_key_hash() {
    if (request_.options.keeps_partitions || request_.options.has_bare_values) return;
    auto check = check_key_hash(client_, request_.topic, memory_);
    token_.hash = check.hash;
    token_.rejects_tombstones = check.has_other_placement && !request_.options.allows_misplaced_tombstones;
    if (check.warning) out_.warnings.push_back(std::move(*check.warning));
  }

  import_subject load_subject(protocol::record_part part) {
    const auto subject = request_.topic + '-' + std::string(protocol::name_of(part));
    const auto& options = request_.options;
    const auto latest = attempt([&] { return fetch_version(registry_, subject, "latest"); });
    // A JSON Schema subject can also describe plain JSON.
    if (latest) return {latest->id, !options.allows_missing_schema_ids && latest->type != "JSON"};
    if (latest.error().status == failure_kind::not_found) return {};
    if (options.allows_missing_schema_ids && !options.uses_destination_schemas) return {};
    auto why = latest.error();
    why.text = "Cannot check whether subject '" + subject +
               "' requires a schema ID (allow_missing_schema_ids skips the check): " + why.text;
    throw why;
  }

  std::optional<file_block> read_block(std::string_view data, bool is_last) {
    constexpr std::size_t text_copies = 6;
    constexpr file_block_limits limits;
    constexpr std::size_t structure_bytes =
        2 * (limits.rows_and_headers * (sizeof(file_row) + sizeof(imported_record)) +
             file_headers_max * sizeof(encoded_header));
    memory_.hold(record_memory::copies, text_copies * data.size() + std::min(structure_bytes, 1024 * data.size()));
    return read_file_block(token_.dialect, data, is_last, request_.options, limits);
  }

  // The window grows only for a large row, so that a large chunk needs no more memory than a small one.
  std::optional<file_block> read_next_block() {
    const auto data = request_.data;
    for (std::size_t size = import_chunk_bytes;; size = std::min(2 * size, block_bytes_max())) {
      if (auto block = read_block(data.substr(0, size), request_.is_last && size >= data.size())) return block;
      if (data.size() < size || (data.size() == size && size < block_bytes_max())) return std::nullopt;
      if (size < block_bytes_max()) continue;
      // Parsing as if the file ended here finds the line of a missing quote or bracket.
      const auto cut = attempt([&] { read_block(data.substr(0, size), true); });
      throw usage("A row of the import file is too large for the memory limit, or lacks a closing quote or bracket" +
                  (cut ? " (after line " + std::to_string(token_.dialect.line) + ')' : ". " + cut.error().text));
    }
  }

  std::vector<imported_record> encode(file_block& block, bool adds_warnings) {
    import_encoder encoder(registry_, request_, token_, memory_);
    std::vector<imported_record> records;
    std::size_t bytes = 0;
    for (auto& row : block.rows) {
      if (client_.has_expired()) throw failure(failure_kind::unreachable, "Encoding the records timed out. Retry.");
      if (adds_warnings) encoder.add_warnings(row, block.warnings);
      const auto& record = records.emplace_back(encoder.encode(std::move(row), token_.rows + std::ssize(records)));
      // A schema's defaults can make a record larger than its text.
      bytes += (record.key ? record.key->size() : 0) + (record.value ? record.value->size() : 0);
      if (bytes > memory_.held(record_memory::results)) memory_.hold(record_memory::results, bytes + (64 << 10));
    }
    return records;
  }

  // Uses the formatter of searches on the encoded records, so that the preview shows what consumers will see.
  void add_preview(const std::vector<imported_record>& records) {
    constexpr std::size_t text_bytes = 4096;
    const auto count = std::min({records.size(), request_.preview_records, import_preview_max});
    if (count == 0) return;
    memory_.hold(record_memory::results, 3 * memory_.held(record_memory::results) + count * 4 * text_bytes);
    const record_formats formats{
        .text_bytes_max = text_bytes, .style = schema::json_style::readable, .registry = &registry_};
    record_formatter formatter(client_, request_.topic, formats, memory_);
    bounded_batch_reader reader(memory_);
    for (const auto& record : std::span(records).first(count)) {
      protocol::batch_builder builder;
      builder.add(imported_content(record, imported_header_views(record), -1));
      offset_span span{offset{0}, offset{1}};
      need(reader.read(need(builder.finish()), span, [&](const protocol::record_view& view) {
        out_.preview.push_back({record.line, formatter.format(record.partition, view)});
        out_.preview.back().record.at = no_offset;
        return true;
      }));
    }
  }

  void write_block(import_block expected) {
    const auto bytes = request_.data.substr(0, expected.bytes);
    if (bytes.size() < expected.bytes && !request_.is_last) return;
    if (bytes.size() < expected.bytes || crc32c(as_bytes(bytes)) != expected.checksum) {
      throw usage("The data differs from the validated file. Send the unchanged file from byte " +
                  std::to_string(token_.position) + ". Records written so far: " + std::to_string(token_.written));
    }
    auto block = read_block(bytes, true).value();
    const auto records = encode(block, false);
    const auto now_ms = wall_clock_ms();
    std::vector<std::vector<protocol::record_header>> headers;
    headers.reserve(records.size());
    std::vector<step_record> writes;
    for (const auto& record : records) {
      const auto& views = headers.emplace_back(imported_header_views(record));
      writes.push_back({.partition = record.partition, .content = imported_content(record, views, now_ms)});
    }
    auto result = write_step(client_, *token_.writes, writes, memory_);
    out_.uncertain = std::move(result.uncertain);
    if (out_.uncertain) return;
    for (auto& one : result.rejected) out_.rejected.push_back({records[one.index].line, std::move(one.reason)});
    token_.writes = std::move(result.next);
    token_.written += static_cast<std::int64_t>(result.written);
    if (!result.is_complete) return;
    advance(block, expected.bytes);
    token_.blocks.erase(token_.blocks.begin());
  }

  void advance(const file_block& block, std::size_t bytes) {
    out_.consumed_bytes = bytes;
    token_.position += static_cast<std::int64_t>(bytes);
    token_.rows += std::ssize(block.rows);
    token_.dialect = block.next;
  }

  import_progress finish(std::size_t wanted_bytes) {
    out_.next_token = encode_import_token(token_);
    // The rest of the token's size is for the state of the writes.
    if (!token_.is_validated && out_.next_token.size() > import_token_bytes_max - write_state_bytes_max - 1024)
      throw usage("The import file is too large. Split it into files of at most 10 GB and 100 million records.");
    out_.wanted_bytes = wanted_bytes;
    out_.position = token_.position;
    return std::move(out_);
  }

  net::client& client_;
  const import_request& request_;
  record_memory& memory_;
  registry_client registry_;
  import_token token_;
  import_progress out_;
};

}  // namespace

import_progress validate_import(net::client& client, const import_request& request, record_memory& memory) {
  return import_step(client, request, memory).validate();
}

import_progress import_records(net::client& client, const import_request& request, record_memory& memory) {
  return import_step(client, request, memory).write();
}

}  // namespace jackdaw::admin
