// What an `explain` verb has found.
#pragma once

#include <string>
#include <string_view>

namespace jackdaw::admin {

struct finding {
  std::string what;     // "3 partitions without leader"
  std::string why;      // empty: `what` says it all
  std::string way_out;  // empty: nothing has to be done

  // "WHAT: WHY; WAY OUT", without a line end.
  std::string sentence() const;
  // Lines: "WHAT: WHY", `details` unless they are empty, "-> WAY OUT".
  std::string paragraph(std::string_view details = {}) const;
};

}  // namespace jackdaw::admin
