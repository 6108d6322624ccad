// The secrets of delegation tokens.
#include "jackdaw/security/token.hpp"

#include <gtest/gtest.h>

#include "jackdaw/base/ids.hpp"
#include "jackdaw/metadata/image_builder.hpp"

namespace jackdaw::security {
namespace {

TEST(token_hmac, tells_whose_it_is_and_only_with_the_clusters_secret) {
  const auto image = metadata::image::empty();
  const auto first = to_string(uuid{1, 2});
  const auto second = to_string(uuid{1, 3});
  const auto hmac = token_hmac(*image, "cluster", first);
  EXPECT_EQ(hmac.size(), 64U);
  EXPECT_EQ(token_of_hmac(*image, "cluster", hmac), first);
  EXPECT_EQ(token_of_hmac(*image, "cluster", token_hmac(*image, "cluster", second)), second);
  EXPECT_EQ(token_of_hmac(*image, "other", hmac), std::nullopt);
  EXPECT_EQ(token_of_hmac(*image, "cluster", ""), std::nullopt);
  for (const std::size_t at : {std::size_t{0}, std::size_t{47}, std::size_t{63}}) {
    auto forged = hmac;
    forged[at] = static_cast<char>(forged[at] ^ 1);
    EXPECT_EQ(token_of_hmac(*image, "cluster", forged), std::nullopt) << at;
  }
}

TEST(token_hmac, is_kafkas_in_an_imported_cluster) {
  const auto image =
      *metadata::image_from_snapshot({}, {metadata::cluster_created{"id", 0, {}, 1},
                                          metadata::delegation_token_changed{"first", metadata::delegation_token{}},
                                          metadata::delegation_token_changed{"second", metadata::delegation_token{}}});
  const auto hmac = token_hmac(*image, "cluster", "second");
  EXPECT_EQ(password_of_token(hmac),
            "uTfjUKHQPCv3fKSjmtzUTFlO4jomXXRDUyaxujW9nblUYh/DCCcutWentif3NB5Fu5bri09LfbSlYH+J53EZYA==");
  EXPECT_EQ(token_of_hmac(*image, "cluster", hmac), "second");
  EXPECT_EQ(token_of_hmac(*image, "other", hmac), std::nullopt);
}

}  // namespace
}  // namespace jackdaw::security
