#include "logs/log_outlook_json.hpp"
#include <gtest/gtest.h>

namespace jackdaw::cli {

namespace {

TEST(log_outlook_json, includes_the_compaction_state) {
  protocol::log_outlook o;
  o.cleaned_to = 300;
  o.cleanable_to = 700;
  o.held_by = "active_segment";
  protocol::json_printer json;
  json.begin_object();
  print(json, o);
  json.end_object();
  EXPECT_NE(json.text().find(R"("compacted_to":300,"may_be_compacted_to":700,"held_back_by":"active_segment")"),
            std::string::npos)
      << json.text();
  EXPECT_NE(json.text().find(R"("cannot_be_compacted":null,"open_transactions":[])"), std::string::npos);
}

}  // namespace

}  // namespace jackdaw::cli
