// What is configured: levels, data contracts, aliases, modes.
#pragma once

#include <boost/json/object.hpp>
#include <string_view>

#include "inquiry.hpp"

namespace jackdaw::registry {

// `level_name`: what the level is called, which differs between what users send and what they ask for.
boost::json::object json_of_settings(const metadata::registry_settings& s, const std::optional<std::string>& policy,
                                     std::string_view level_name);

refusable<rest_decision> get_settings(const inquiry& q);
refusable<rest_decision> put_settings(const inquiry& q);
refusable<rest_decision> delete_settings(const inquiry& q);

refusable<rest_decision> get_mode(const inquiry& q);
refusable<rest_decision> put_mode(const inquiry& q);
refusable<rest_decision> delete_mode(const inquiry& q);

}  // namespace jackdaw::registry
