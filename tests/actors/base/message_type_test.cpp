// SPDX-License-Identifier: Apache-2.0
// Our mailbox element does all that CAF may ask of its own.
#include "actors/base/message_type.hpp"

#include <gtest/gtest.h>

#include <memory>
#include <utility>
#include <vector>

namespace atomix::actors {

struct shared_number {
  std::shared_ptr<int> number;
};
struct other_message {};

}  // namespace atomix::actors

ATOMIX_MESSAGE(shared_number)
ATOMIX_MESSAGE(other_message)

namespace atomix::actors {
namespace {

caf::mailbox_element_ptr element_with(const std::shared_ptr<int>& number) {
  return caf::make_mailbox_element(nullptr, caf::make_message_id(), {}, shared_number{number});
}

TEST(message_element, matches_only_the_handler_of_its_type) {
  const auto element = element_with(std::make_shared<int>(7));
  ASSERT_NE(dynamic_cast<message_element*>(element.get()), nullptr);
  int received = 0;
  caf::behavior handlers{
      [&](const other_message&) { received = -1; },
      [&](shared_number& m) { received = *m.number; }};
  handlers(element->content());
  EXPECT_EQ(received, 7);
}

TEST(message_element, looks_like_a_message_of_caf) {
  const auto element = element_with(nullptr);
  const caf::message expected = caf::make_message(shared_number{});
  EXPECT_EQ(element->content().size(), expected.size());
  EXPECT_EQ(element->content().type_token(), expected.type_token());
  EXPECT_EQ(element->content().type(0), expected.type(0));
  EXPECT_EQ(element->content().stringify(), expected.content().stringify());
  EXPECT_EQ(element->copy_content_to_message().type_token(), expected.type_token());

  std::vector<char> bytes;
  caf::binary_serializer sink{nullptr, bytes};
  EXPECT_FALSE(element->content().save(sink));
  EXPECT_TRUE(bytes.empty());
}

TEST(message_element, copies_moves_and_destroys_its_struct) {
  const auto number = std::make_shared<int>(7);
  {
    auto element = element_with(number);
    const caf::message copied = element->copy_content_to_message();
    EXPECT_EQ(number.use_count(), 3);
    const caf::message moved = element->move_content_to_message();
    EXPECT_EQ(number.use_count(), 3);
    element.reset();
    ASSERT_TRUE(moved.match_elements<shared_number>());
    EXPECT_EQ(moved.get_as<shared_number>(0).number, number);

    caf::message changed = copied;  // copies on write
    changed.get_mutable_as<shared_number>(0).number = nullptr;
    EXPECT_EQ(copied.get_as<shared_number>(0).number, number);
  }
  EXPECT_EQ(number.use_count(), 1);
}

}  // namespace
}  // namespace atomix::actors
