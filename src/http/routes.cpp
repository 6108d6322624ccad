#include "jackdaw/http/routes.hpp"

#include "jackdaw/base/assert.hpp"
#include "target.hpp"

namespace jackdaw::http {
namespace {

void allow(std::string& methods, const std::string& method) {
  const std::string entry = method == "GET" ? "GET, HEAD" : method;
  if (methods.find(entry) == std::string::npos) methods += (methods.empty() ? "" : ", ") + entry;
}

}  // namespace

void routes::add(std::string method, std::string_view path, handler answer) {
  auto parsed = parse_target(path);
  JD_ASSERT(parsed && answer, path);
  routes_.push_back({std::move(method), std::move(parsed->segments), std::move(answer)});
}

void routes::operator()(request asked, responder respond) const {
  std::string methods;
  for (const auto& candidate : routes_) {
    if (candidate.segments != asked.segments) continue;
    if (candidate.method != asked.method) {
      allow(methods, candidate.method);
      continue;
    }
    return candidate.answer(std::move(asked), std::move(respond));
  }
  if (methods.empty()) return respond(error_response(404, "Not found: " + asked.path));
  auto refusal =
      error_response(405, asked.path + " does not support " + asked.method + "; allowed methods: " + methods);
  refusal.headers.emplace_back("Allow", methods);
  respond(std::move(refusal));
}

}  // namespace jackdaw::http
