// SPDX-License-Identifier: Apache-2.0
// A large map behaves like `std::map`, and its slices hold the state of the moment it was frozen.
#include "resources/state/large_map.hpp"

#include "resources/state/sliced_state.hpp"

#include "raft/base/prng.hpp"

#include <absl/strings/str_join.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <tuple>
#include <utility>

namespace atomix::resources {
namespace {

using large_texts = large_map<std::string, std::string>;
using plain_texts = std::map<std::string, std::string>;

template <class T>
std::optional<sliced_state> slices_of(const T& value) {
  return sliced_state::of(
      [&](state_walk& walk) {
        walk_state(value, walk);
        return true;
      },
      100);
}

void change_both(large_texts& large, plain_texts& plain, prng& random) {
  const std::string key = std::to_string(random.below(400));
  const std::string value(random.below(30), 'v');
  const std::uint64_t choice = random.below(1000);
  if (choice < 400) {
    large[key] = plain[key] = value;
  } else if (choice < 600) {
    large.insert(large.end(), {key, value});
    plain.emplace(key, value);
  } else if (choice < 990) {
    EXPECT_EQ(large.erase(key), plain.erase(key));
  } else if (choice < 998) {
    large_texts moved = std::move(large);
    moved[key] = plain[key] = value;
    large = std::move(moved);
  } else if (choice < 999) {
    large = large_texts{large};
  } else {
    large.clear();
    plain.clear();
  }
  EXPECT_EQ(large.contains(key), plain.contains(key));
}

TEST(large_maps, are_saved_as_they_were_frozen_whatever_changes_between_slices) {
  prng random{1};
  large_texts large;
  plain_texts plain;
  const std::string around = "before and after";
  for (int round = 0; round < 500; ++round) {
    change_both(large, plain, random);
    const std::string expected = saved(std::tie(around, plain, around));
    sliced_state slices = slices_of(std::tie(around, large, around)).value();
    while (!slices.is_complete()) {
      for (auto changes = random.below(10); changes > 0; --changes)
        change_both(large, plain, random);
      slices.encode_some(random.below(1000));
    }
    ASSERT_EQ(absl::StrJoin(slices.take(), ""), expected) << "round " << round;
    ASSERT_EQ(saved(large), saved(plain));
  }
}

// Enough keys for the look-up cache to grow, and for some of its buckets to overflow.
TEST(large_maps, find_what_a_standard_map_finds) {
  prng random{2};
  large_texts large;
  plain_texts plain;
  for (int step = 0; step < 100'000; ++step) {
    const std::string key = std::to_string(random.below(5'000));
    const auto found = large.lower_bound(key);
    const auto expected = plain.lower_bound(key);
    ASSERT_EQ(found == large.end(), expected == plain.end()) << "step " << step;
    if (found != large.end()) {
      ASSERT_EQ(*found, *expected) << "step " << step;
    }
    if (random.below(3) == 0) {
      ASSERT_EQ(large.erase(key), plain.erase(key));
    } else {
      large[key] = plain[key] = std::to_string(step);
    }
  }
}

TEST(large_maps, are_saved_after_their_end) {
  std::map<int, large_texts> nested;
  nested[1]["a"] = "x";
  nested[2]["b"] = "y";
  const std::string expected = saved(nested);
  sliced_state slices = slices_of(nested).value();
  nested.clear();
  while (!slices.is_complete())
    slices.encode_some(1);
  EXPECT_EQ(absl::StrJoin(slices.take(), ""), expected);
}

TEST(large_maps, load_what_a_standard_map_saved_and_need_no_pause) {
  const plain_texts plain{{"a", std::string(200, 'x')}, {"b", "y"}};
  EXPECT_EQ(shape_of<large_texts>(), shape_of<plain_texts>());
  large_texts large;
  ASSERT_TRUE(load_from(saved(plain), large));
  EXPECT_EQ(large.at("b"), "y");
  EXPECT_FALSE(slices_of(plain).has_value());
  EXPECT_TRUE(slices_of(large).has_value());
}

TEST(large_maps, inside_large_maps_are_saved_in_slices_as_they_were_frozen) {
  prng random{3};
  large_map<int, large_texts> large;
  std::map<int, plain_texts> plain;
  const auto change = [&] {
    const auto key = static_cast<int>(random.below(4));
    if (!random.chance(1, 300)) return change_both(large[key], plain[key], random);
    EXPECT_EQ(large.erase(key), plain.erase(key));
  };
  for (int round = 0; round < 300; ++round) {
    change();
    const std::string expected = saved(plain);
    sliced_state slices = slices_of(large).value();
    while (!slices.is_complete()) {
      for (auto changes = random.below(10); changes > 0; --changes)
        change();
      slices.encode_some(random.below(1000));
    }
    ASSERT_EQ(absl::StrJoin(slices.take(), ""), expected) << "round " << round;
  }
}

}  // namespace
}  // namespace atomix::resources
