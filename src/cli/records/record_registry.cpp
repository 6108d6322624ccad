#include "record_registry.hpp"

#include <boost/json/serialize.hpp>

#include "jackdaw/admin/topic_schemas.hpp"
#include "record.hpp"
#include "schemas/registry_discovery.hpp"

namespace jackdaw::cli {
namespace {

registry_transport::response unknown_subject(const std::string& message) {
  return {404, boost::json::serialize(boost::json::object{{"error_code", subject_is_unknown}, {"message", message}})};
}

class probed_registry final : public registry_transport {
 public:
  probed_registry(registry_client probe, registry_client registry)
      : probe_(std::move(probe)), registry_(std::move(registry)) {}

  std::string url() const override { return registry_.url(); }

  response send(const registry_question& request) override {
    if (!std::exchange(is_probed_, true)) {
      const auto probed = attempt([&] { probe_.ask({.path = {"schemas", "types"}}); });
      if (!probed) absence_ = probed.error();
    }
    if (!absence_) {
      const auto received = registry_.ask(request);
      return {received.status, boost::json::serialize(received.body)};
    }
    // A schema ID shows that there is a registry elsewhere, so the schema is unknown rather than absent.
    if (request.path.empty() || request.path.front() != "subjects") throw failure(exit_status::failed, absence_->text);
    return unknown_subject(absence_->text);
  }

 private:
  registry_client probe_;
  registry_client registry_;
  bool is_probed_ = false;
  std::optional<failure> absence_;
};

// Nothing unless the broker is Jackdaw 0.6.0 or later. Needs neither the registry's address nor its credentials.
std::optional<bool> has_built_in_subject(context& ctx, const std::string& subject) {
  auto registry = cluster_registry(ctx.client());
  const auto exists = attempt([&] { return has_subject(registry, subject); });
  return exists ? std::optional(*exists) : std::nullopt;
}

// The broker decides whether a subject exists if the discovered registry does not return it.
class confirmed_registry final : public registry_transport {
 public:
  confirmed_registry(context& ctx, registry_client registry) : ctx_(ctx), registry_(std::move(registry)) {}

  std::string url() const override { return registry_.url(); }

  response send(const registry_question& request) override {
    const auto received = registry_.ask(request);
    const bool is_for_subject = request.path.size() > 1 && request.path.front() == "subjects";
    const auto exists =
        received.is_refusal() && is_for_subject ? has_built_in_subject(ctx_, request.path[1]) : std::nullopt;
    if (!exists) return {received.status, boost::json::serialize(received.body)};
    if (!*exists) return unknown_subject(received.message);
    throw failure(exit_status::failed, "the subject has a schema that cannot be read: " + received.message,
                  "specify the registry with --registry URL, and any credentials with --config");
  }

 private:
  context& ctx_;
  registry_client registry_;
};

bool is_registry_specified(const context& ctx) {
  return !ctx.registry.empty() || (!ctx.config.empty() && !read_registry_properties(ctx.config).urls.empty());
}

}  // namespace

void reject_default_format(context& ctx, const std::string& topic, const std::vector<protocol::record_part>& parts) {
  const bool is_specified = is_registry_specified(ctx);
  auto registry = is_specified ? connect_registry(ctx) : connect_reported_registry(ctx);
  for (const auto part : parts) {
    const std::string name(protocol::name_of(part));
    const auto subject = topic + '-' + name;
    const auto option = "--" + name + "-format";
    const auto built_in = is_specified ? std::nullopt : has_built_in_subject(ctx, subject);
    const auto exists = attempt([&] { return built_in.value_or(false) || has_subject(registry, subject); });
    if (exists && *exists) {
      throw usage("the format of the " + name + " is required, because subject '" + subject + "' has a schema; add " +
                  option + " registry to serialize JSON with it, or " + option + " text to write the input unchanged");
    }
    if (exists || built_in) continue;
    if (!is_specified && exists.error().status == exit_status::not_found) return;
    auto why = exists.error();
    why.text = "cannot check whether subject '" + subject + "' has a schema (" + option +
               " text skips the check): " + why.text;
    // Access to the brokers does not imply access to a registry that the user did not specify.
    if (!is_specified) return warn_about_records(why.text);
    throw failure(why);
  }
}

registry_client optional_registry(registry_client probe, registry_client registry) {
  return registry_client(std::make_unique<probed_registry>(std::move(probe), std::move(registry)));
}

registry_client connect_optional_registry(const context& ctx) {
  if (is_registry_specified(ctx)) return connect_registry(ctx);
  // A firewall can drop the packets for an unused port, so the probe does not wait for --timeout.
  const auto registry = connect_default_registry(ctx, "1s");
  return optional_registry(registry, registry);
}

registry_client connect_import_registry(context& ctx) {
  if (is_registry_specified(ctx)) return connect_registry(ctx);
  return registry_client(std::make_unique<confirmed_registry>(ctx, connect_optional_registry(ctx)));
}

}  // namespace jackdaw::cli
