// Selects the failure that describes a node, when one attempt fails at several addresses of its host name.
#pragma once

#include <cerrno>
#include <cstdint>
#include <string>

namespace jackdaw::net {

class connect_failures {
 public:
  // `has_worked`: the last connection to the node used this address. Returns false for an address that this host cannot
  // use, such as ::1 in a container without IPv6, because that failure is not evidence about the node.
  bool add(int error, const std::string& why, bool has_worked) {
    const bool is_unusable = !has_worked && (error == EADDRNOTAVAIL || error == EAFNOSUPPORT || error == EINVAL);
    // The node may not listen on its other addresses, so their refusals must not override that address's timeout.
    const auto rank = is_unusable ? evidence::none : has_worked ? evidence::working_address : evidence::other_address;
    if (rank >= rank_) {
      rank_ = rank;
      error_ = error;
      why_ = why;
    }
    return !is_unusable;
  }
  bool has_evidence() const noexcept { return rank_ != evidence::none; }
  bool is_refused() const noexcept { return error_ == ECONNREFUSED || error_ == ECONNRESET; }
  const std::string& why() const noexcept { return why_; }

 private:
  enum class evidence : std::uint8_t { none, other_address, working_address };

  evidence rank_ = evidence::none;
  int error_ = 0;
  std::string why_;
};

}  // namespace jackdaw::net
