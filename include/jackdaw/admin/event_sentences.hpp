// Cluster events as sentences, for the console and the CLI. Pure.
#pragma once

#include "jackdaw/events/named_event.hpp"

namespace jackdaw::admin {

struct event_description {
  std::string sentence;                // on one line; names are quoted and escaped as in the server log
  std::vector<events::field> details;  // the fields that the sentence does not mention
};

// Falls back to the event's phrase if its type is unknown or it lacks a field that the sentence needs.
event_description describe_event(const events::named_event& e);

// Empty for an unknown type. The syntax:
//   {key}        the value of a field
//   {key:noun}   a number with its noun, such as "3 partitions"
//   {key:}       free text, without quotes
//   {@}          the partitions of a partition event
//   [text]       omitted unless the event has all fields in it
std::string_view sentence_pattern(std::string_view type) noexcept;

}  // namespace jackdaw::admin
