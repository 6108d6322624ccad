// jackdaw storage restore
#pragma once

#include "jackdaw/tier/object_store.hpp"
#include "kit/verbs.hpp"

namespace jackdaw::cli {

// need() alone would add advice about connections to brokers.
template <class T>
T from_bucket(result<T> got) {
  if (got) return need(std::move(got));
  throw failure{got.error().code == errc::not_found ? exit_status::not_found : exit_status::failed, got.error().detail};
}

// `wanted` can be empty if the bucket has only one root.
std::string select_root(context& ctx, tier::object_store& bucket, const std::string& wanted);

void add_storage_restore(command noun, context& ctx);

}  // namespace jackdaw::cli
