// MD5 (RFC 1321), which names schemas in the registry's interface. It isn't a protection: whoever wants two texts with
// one digest can make them.
#pragma once

#include <memory>
#include <string_view>

#include "jackdaw/base/ids.hpp"

struct evp_md_ctx_st;

namespace jackdaw::registry {

class md5 {
 public:
  md5();

  void update(std::string_view text) noexcept;
  // The sixteen bytes as they are printed. Nothing may be added afterwards.
  uuid finish() noexcept;

 private:
  std::unique_ptr<evp_md_ctx_st, void (*)(evp_md_ctx_st*)> context_;
};

}  // namespace jackdaw::registry
