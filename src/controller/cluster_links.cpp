// Creates, alters, pauses, resumes and deletes cluster links.
#include "jackdaw/controller/cluster_links.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "jackdaw/link/requests.hpp"
#include "jackdaw/link/settings.hpp"
#include "link_parts.hpp"

namespace jackdaw::controller {
namespace {

using metadata::cluster_link;
using protocol::error_code;

constexpr std::size_t source_cluster_id_bytes_max = 255;

// The end stays below 2^49. A quorum recovery or a restore derives leader epochs from the next ID, and they must stay
// well below link::source_epoch_max, so that this cluster can still be a source.
void skip_producer_ids(const link_context& context, std::vector<metadata::record>& records) {
  constexpr std::int64_t block = std::int64_t{1} << 32;
  constexpr std::int64_t blocks_min = 1 << 12;
  constexpr std::int64_t blocks_max = 1 << 17;
  const auto& skipped = context.image.skipped_producer_ids();
  const producer_id next = context.image.next_producer_id();
  if (skipped.first != skipped.end || next.value() > INT64_MAX / 2) return;
  const auto lowest = std::max(blocks_min, next.value() / block + 1);
  const auto choices = static_cast<std::uint64_t>(std::max(blocks_max - lowest, blocks_min));
  const auto chosen = lowest + static_cast<std::int64_t>(context.random.below(choices));
  records.emplace_back(metadata::producer_ids_skipped{next, producer_id{chosen * block}});
}

verdict check_link_settings(const config_map& settings) {
  const auto parsed = link::parse_settings(settings);
  return parsed ? verdict{} : refuse(error_code::invalid_config, parsed.error().detail);
}

class link_updater {
 public:
  link_updater(const link_context& context, const link_request& request)
      : context_(context), image_(context.image), request_(request), current_(image_.find_link(request.name)) {}

  decision<updated_link> decide() {
    out_.reply.outcome = run(static_cast<link::action>(request_.action));
    if (request_.validate_only || !out_.reply.outcome.ok()) out_.records.clear();
    return std::move(out_);
  }

 private:
  verdict run(link::action action) {
    if (request_.coordinator_id != broker_id{} && request_.coordinator_id != metadata::link_coordinator(image_)) {
      return refuse(error_code::not_coordinator,
                    fmt::format("Broker {} is not the link coordinator", request_.coordinator_id.value()));
    }
    if (action == link::action::create) return create();
    if (current_ == nullptr || current_->id != request_.link_id) {
      return refuse(error_code::resource_not_found,
                    fmt::format("Cluster link {:.200} {}", request_.name,
                                current_ == nullptr ? "does not exist" : "was deleted and re-created"));
    }
    switch (action) {
      case link::action::alter: return alter();
      case link::action::pause: return set_paused(true);
      case link::action::resume: return resume();
      case link::action::remove: return remove();
      case link::action::update_mirrors: return change_mirrors();
      case link::action::failover: return fail_over();
      case link::action::update_access: return change_access();
      case link::action::recopy: return recopy();
      default: return refuse(error_code::invalid_request, fmt::format("Unknown link action {}", request_.action));
    }
  }

  template <class Rows>
  static config_map to_settings(const Rows& rows) {
    config_map settings;
    for (const auto& s : rows) settings.insert_or_assign(std::string(s.key), std::string(as_text(s.value)));
    return settings;
  }

  void store(cluster_link next) {
    if (current_ != nullptr && *current_ == next) return;
    out_.records.emplace_back(
        metadata::link_changed{std::string(request_.name), std::make_shared<const cluster_link>(std::move(next))});
  }

  verdict create() {
    if (const auto named = link::check_link_name(request_.name); !named)
      return refuse(error_code::invalid_request, named.error().detail);
    if (current_ != nullptr)
      return refuse(error_code::duplicate_resource, fmt::format("Cluster link {} already exists", request_.name));
    if (image_.links().size() >= cluster_links_max) {
      return refuse(error_code::policy_violation,
                    fmt::format("Too many cluster links: the limit is {}. Delete one first.", cluster_links_max));
    }
    auto settings = to_settings(request_.settings);
    if (auto v = check_link_settings(settings); !v.ok()) return v;
    const auto source = request_.source_cluster_id;
    if (source.empty() || source.size() > source_cluster_id_bytes_max)
      return refuse(error_code::invalid_request, "Invalid source cluster ID: expected 1 to 255 bytes");
    if (source == image_.cluster_id()) {
      return refuse(error_code::invalid_request,
                    fmt::format("The source has this cluster's ID ({}). A link requires another cluster.", source));
    }
    skip_producer_ids(context_, out_.records);
    store({random_uuid(context_.random), std::string(source), std::move(settings)});
    return {};
  }

  verdict alter() {
    if (request_.source_cluster_id != current_->source_cluster_id) {
      return refuse(error_code::invalid_request,
                    fmt::format("The source has cluster ID {:.255}, but link {} mirrors cluster {}. Create another "
                                "link for a different cluster.",
                                request_.source_cluster_id, request_.name, current_->source_cluster_id));
    }
    auto next = *current_;
    next.settings = to_settings(request_.settings);
    // The CLI retries, and so applies its change to the new settings.
    if (current_->settings != next.settings && current_->settings != to_settings(request_.previous_settings))
      return refuse(error_code::coordinator_not_available, "Another request has changed the link");
    if (auto v = check_link_settings(next.settings); !v.ok()) return v;
    store(std::move(next));
    return {};
  }

  verdict set_paused(bool is_paused) {
    auto next = *current_;
    next.is_paused = is_paused;
    store(std::move(next));
    return {};
  }

  verdict resume() {
    // A link that was restored from the bucket lacks its credentials.
    if (auto v = check_link_settings(current_->settings); !v.ok()) return v;
    for (const auto& [id, mirror] : image_.mirrors()) {
      if (mirror->link_id != current_->id || !is_stopped(mirror->state)) continue;
      auto next = std::make_shared<metadata::mirror_topic>(*mirror);
      next->state = metadata::mirror_state::mirroring;
      next->detail.clear();
      out_.records.emplace_back(metadata::mirror_changed{id, std::move(next)});
    }
    return set_paused(false);
  }

  verdict remove() {
    constexpr std::size_t names_max = 5;
    std::vector<std::string_view> topics;
    for (const auto& [id, mirror] : image_.mirrors()) {
      if (mirror->link_id == current_->id && mirror->is_read_only()) topics.push_back(image_.find_topic(id)->name());
    }
    if (topics.empty()) {
      out_.records.emplace_back(metadata::link_changed{std::string(request_.name), nullptr});
      return {};
    }
    const auto count = topics.size();
    std::ranges::sort(topics);
    topics.resize(std::min(count, names_max));
    return refuse(error_code::invalid_request,
                  fmt::format("Cluster link {0} still has {1} mirror topic(s): {2}{3}. Make them writable with "
                              "`jackdaw link promote` or `jackdaw link failover`, or pause the link and delete them.",
                              request_.name, count, fmt::join(topics, ", "), count > names_max ? ", ..." : ""));
  }

  verdict change_mirrors() {
    auto decided = update_mirrors(context_, *current_, request_);
    if (request_.acls && std::ranges::any_of(decided.reply, &verdict::ok))
      take_over_acls(image_, *current_, request_, decided.records);
    out_ = {std::move(decided.records), {{}, std::move(decided.reply)}};
    return {};
  }

  verdict recopy() {
    auto decided = recopy_mirrors(image_, *current_, request_);
    out_ = {std::move(decided.records), {{}, std::move(decided.reply)}};
    return {};
  }

  verdict fail_over() {
    change_mirrors();
    return std::ranges::all_of(out_.reply.mirrors, &verdict::ok) ? set_paused(true) : verdict{};
  }

  verdict change_access() {
    auto decided = update_mirrored_access(image_, *current_, request_);
    out_.records = std::move(decided.records);
    return decided.reply;
  }

  const link_context& context_;
  const metadata::image& image_;
  const link_request& request_;
  const cluster_link* current_;
  decision<updated_link> out_;
};

}  // namespace

decision<updated_link> update_cluster_link(const link_context& context, const link_request& request) {
  return link_updater(context, request).decide();
}

}  // namespace jackdaw::controller
