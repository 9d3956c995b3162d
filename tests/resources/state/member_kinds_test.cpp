// SPDX-License-Identifier: Apache-2.0
// Messages, arrays, variants and durations as members of a state.
#include "resources/state/state.hpp"
#include "resources/state/state_check.hpp"
#include "resources/state/state_slice.hpp"

#include <gtest/gtest.h>

#include <array>
#include <chrono>
#include <map>
#include <set>
#include <string>
#include <variant>
#include <vector>

#include <google/protobuf/struct.pb.h>
#include <google/protobuf/wrappers.pb.h>

namespace atomix::resources::member_kinds_test {
namespace {

using google::protobuf::Struct;
using google::protobuf::UInt64Value;
using std::chrono::milliseconds;
using choice = std::variant<std::monostate, int, std::vector<std::string>, UInt64Value>;

struct sample {
  Struct message;
  std::array<std::map<int, milliseconds>, 2> slots;
  std::vector<choice> choices;
  auto state() { return std::tie(message, slots, choices); }
};
static_assert(decltype(detail::examine<sample, 0>())::fault == detail::state_fault::none);

UInt64Value number(std::uint64_t value) {
  UInt64Value made;
  made.set_value(value);
  return made;
}

sample filled(const std::vector<std::string>& keys) {
  sample made;
  for (const std::string& key : keys)
    (*made.message.mutable_fields())[key].set_string_value(key + key);
  made.slots[1][3] = milliseconds{-5};
  made.choices = {{}, -1, std::vector<std::string>{"a", "b"}, number(9)};
  return made;
}

TEST(member_kinds, are_loaded_as_they_were_saved) {
  const std::string bytes = saved(filled({"a", "b"}));
  sample loaded = filled({"old"});
  ASSERT_TRUE(load_from(bytes, loaded));
  EXPECT_EQ(saved(loaded), bytes);
  EXPECT_EQ(loaded.message.fields().at("b").string_value(), "bb");
  EXPECT_EQ(loaded.slots[1].at(3), milliseconds{-5});
  EXPECT_EQ(std::get<UInt64Value>(loaded.choices.at(3)).value(), 9U);
  for (std::size_t size = 0; size < bytes.size(); ++size)
    EXPECT_FALSE(load_from(bytes.substr(0, size), loaded)) << size;
}

TEST(member_kinds, the_order_in_which_a_message_got_its_entries_does_not_count) {
  std::vector<std::string> keys(50);
  for (std::size_t i = 0; i < keys.size(); ++i)
    keys[i] = std::to_string(i);
  EXPECT_EQ(saved(filled(keys)), saved(filled({keys.rbegin(), keys.rend()})));
}

TEST(member_kinds, slices_add_up_to_the_whole) {
  const sample all = filled({"a"});
  state_writer joined;
  state_position from;
  int slices = 0;
  do {
    state_slice slice{joined, from, 1};
    walk_slice(all, slice);
    from = slice.next();
    ++slices;
  } while (!from.empty());
  EXPECT_EQ(joined.take(), saved(all));
  EXPECT_GT(slices, 8);
}

TEST(member_kinds, a_message_that_protobuf_would_not_parse_is_loaded) {
  Struct deep;
  Struct* inner = &deep;
  for (int depth = 0; depth < 60; ++depth) {
    (*inner->mutable_fields())["flag"].set_bool_value(true);
    inner = (*inner->mutable_fields())["next"].mutable_struct_value();
  }
  for (const Struct& stored : {filled({"\xc3"}).message, deep}) {
    Struct loaded;
    ASSERT_FALSE(loaded.ParseFromString(stored.SerializeAsString()));
    ASSERT_TRUE(load_from(saved(stored), loaded));
    EXPECT_EQ(saved(loaded), saved(stored));
  }
}

TEST(member_kinds, a_change_of_meaning_changes_the_shape) {
  const std::vector<std::string> shapes{
      shape_of<milliseconds>(),
      shape_of<std::chrono::seconds>(),
      shape_of<std::int64_t>(),
      shape_of<UInt64Value>(),
      shape_of<std::string>(),
      shape_of<std::array<int, 2>>(),
      shape_of<std::array<int, 3>>(),
      shape_of<std::variant<int, std::string>>(),
      shape_of<std::variant<std::string, int>>(),
      shape_of<std::variant<std::pair<int, std::string>>>(),
      shape_of<std::variant<std::monostate, int, std::string>>()};
  EXPECT_EQ(std::set<std::string>(shapes.begin(), shapes.end()).size(), shapes.size());
}

TEST(member_kinds, stored_bytes_keep_their_meaning) {
  using stored = std::tuple<std::array<milliseconds, 2>, std::variant<std::monostate, UInt64Value>>;
  EXPECT_EQ(saved(stored{{milliseconds{5}, milliseconds{6}}, number(7)}), "\2\5\6\1\2\b\7");
  EXPECT_EQ(shape_of<stored>(), "{[2]{<1/1000>}|{{}{m}}}");
}

TEST(member_kinds, an_alternative_that_does_not_exist_is_refused) {
  choice loaded;
  EXPECT_FALSE(load_from("\x04", loaded));
}

// The checker looks for log indices among the numbers of a state.
TEST(member_kinds, a_walk_can_ask_for_the_numbers_in_a_message) {
  struct numbers_walk final : state_walk {
    void number(std::uint64_t value) override { all.push_back(value); }
    void bytes(std::string_view /*value*/) override {}
    [[nodiscard]] bool takes_fields() const override { return true; }
    std::vector<std::uint64_t> all;
  };
  numbers_walk walk;
  walk_state(number(77), walk);
  EXPECT_EQ(walk.all, std::vector<std::uint64_t>{77});
}

}  // namespace
}  // namespace atomix::resources::member_kinds_test
