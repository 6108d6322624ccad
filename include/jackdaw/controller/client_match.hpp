// The clients that a client-metrics subscription is for: its `match` setting (KIP-714).
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/result.hpp"

namespace jackdaw::controller {

// The facts about a client that `match` can name. Indexes into client_facts.
enum class client_fact : std::size_t {
  client_id,
  client_instance_id,
  client_software_name,
  client_software_version,
  client_source_address,
  client_source_port,
};
inline constexpr std::size_t client_fact_count = 6;
using client_facts = std::array<std::string, client_fact_count>;

// Release 0.1.0 accepted patterns that cannot be translated from Java's syntax. Stored ones keep their meaning.
enum class pattern_source : bool { request, stored };

// A list of patterns, all of which a client must match; an empty list matches every client. Patterns are Java's, as in
// Kafka, and must match the whole text. Matching takes some milliseconds at most,
// whatever the pattern; if that isn't enough, the client doesn't match. Immutable; copies share.
class client_match {
 public:
  // Items NAME=PATTERN; of several for one name the last counts. The error is Kafka's sentence.
  static result<client_match> parse(const std::vector<std::string>& items,
                                    pattern_source source = pattern_source::request);

  bool fits(const client_facts& client) const;

 private:
  struct pattern;
  std::vector<std::shared_ptr<const pattern>> patterns_;
};

}  // namespace jackdaw::controller
