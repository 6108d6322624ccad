// Which lines about clients the log has already, so that a client that fails again and again, or invents names, neither
// fills the log nor hides the lines about other clients.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "jackdaw/base/say_once.hpp"

namespace jackdaw::broker {

// Used on one thread. Its memory is limited, whatever clients send.
class logged_lines {
 public:
  // Whether `line`, about `whom` (a principal, a host), is for the log: it is new, and there are few about `whom`.
  bool add(std::string_view whom, std::string_view line);

  struct rest {
    std::string whom;  // empty: principals or hosts past a limit
    std::uint64_t count = 0;
    std::string last;
  };
  // The lines that weren't for the log since the last call.
  std::vector<rest> take_rest();
  bool is_empty() const noexcept { return by_client_.empty(); }
  void clear() noexcept { by_client_.clear(); }

 private:
  struct client_lines {
    say_once lines{{.keys_max = 100, .forgets_when_full = false}};
    std::uint64_t left_out = 0;
    std::string last_left_out;
  };
  // By the principal or host that the lines are about. Past a limit the remaining ones share an entry without a name.
  std::map<std::string, client_lines, std::less<>> by_client_;
};

// A name that a client gave, cut to fit into a line of the log.
std::string_view shown_name(std::string_view name) noexcept;

}  // namespace jackdaw::broker
