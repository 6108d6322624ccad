#include "records/record_registry.hpp"

#include <gtest/gtest.h>

namespace jackdaw::cli {
namespace {

// Status 0 is a registry that does not respond.
class counting_registry final : public registry_transport {
 public:
  counting_registry(int status, int& requests) : status_(status), requests_(requests) {}

  std::string url() const override { return "mock"; }
  response send(const registry_question&) override {
    ++requests_;
    if (status_ == 0) throw failure(exit_status::unreachable, "no response");
    return {status_, status_ == 200 ? R"({"id":7})" : ""};
  }

 private:
  int status_;
  int& requests_;
};

registry_client optional_registry_with_status(int status, int& requests) {
  const registry_client mock(std::make_unique<counting_registry>(status, requests));
  return optional_registry(mock, mock);
}

TEST(optional_registry, a_missing_registry_costs_one_request_and_has_no_subjects) {
  int requests = 0;
  auto registry = optional_registry_with_status(0, requests);
  EXPECT_EQ(requests, 0);
  EXPECT_EQ(registry.ask({.path = {"subjects", "t-value", "versions", "latest"}}).error_code, subject_is_unknown);
  const auto by_id = attempt([&] { return registry.get({.path = {"schemas", "ids", "1"}}); });
  ASSERT_FALSE(by_id);
  EXPECT_EQ(by_id.error().status, exit_status::failed);
  EXPECT_EQ(requests, 1);
}

TEST(optional_registry, responses_and_denials_are_forwarded) {
  int requests = 0;
  EXPECT_EQ(number_at(optional_registry_with_status(200, requests).get({.path = {"subjects", "t"}}), "id"), 7);
  EXPECT_EQ(optional_registry_with_status(401, requests).ask({.path = {"subjects", "t"}}).error_code, 401);
}

}  // namespace
}  // namespace jackdaw::cli
