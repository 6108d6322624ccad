// The verbs of `topic` that have a file of their own.
#pragma once

#include "jackdaw/admin/configs.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

void add_topic_list(command noun, context& ctx);
void add_topic_describe(command noun, context& ctx);
void add_topic_clients(command noun, context& ctx);
void add_topic_elect(command noun, context& ctx);
void add_topic_restore(command noun, context& ctx);

// Lists the topics in the client's metadata with their last write and last read.
void print_topic_usage(context& ctx, bool with_internal);

// On a terminal, first shows how the changes can lose records and asks for confirmation.
void confirm_and_change_configs(context& ctx, const resource& of, const std::vector<config_change>& changes,
                                bool validate_only, bool is_confirmed);
// Brokers accept a config that selects topics for backup even if they have no object store.
void warn_of_backup_without_store(net::client& client, std::string_view key, std::string_view value);

}  // namespace jackdaw::cli
