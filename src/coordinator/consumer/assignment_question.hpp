// What the members of a group are subscribed to, as the cluster has it now: the question to an assignor.
#pragma once

#include <cstdint>
#include <vector>

#include "assignors.hpp"
#include "jackdaw/metadata/consumer_group_records.hpp"

namespace jackdaw::coordinator {

struct assignment_question {
  std::vector<const metadata::consumer_member*> members;  // in the order of question.members, which point to them
  assignor_input question;
  std::uint64_t hash = 0;  // of ids and sizes; 0: no topics
};

std::uint64_t topics_hash_of(const std::vector<assignor_topic>& topics) noexcept;

}  // namespace jackdaw::coordinator
