// SPDX-License-Identifier: Apache-2.0
// What new and old listeners get when one command removes many entries.
#include "resources/multimap/machine.hpp"

#include "tests/resources/machine_fixture.hpp"

namespace atomix::resources::multimap {
namespace {

TEST(multimap_machine, a_bulk_removal_is_one_event_for_new_listeners_and_parts_for_old_ones) {
  constexpr int count = 25'000;
  machine_fixture<machine> m;
  proto::Put put;
  put.set_key("k");
  for (int i = 0; i < count; ++i) {
    put.set_value(std::to_string(i));
    m.command(1, put);
  }
  proto::Listen listen;
  m.command(2, listen);
  listen.set_reads_bulk(true);
  m.command(3, listen);
  proto::RemoveKey removal;
  removal.set_key("k");
  m.command(1, removal);
  const auto bulk = m.take<proto::RemovedMany>(3);
  ASSERT_EQ(bulk.size(), 1U);
  EXPECT_EQ(bulk.front().values_size(), count);
  EXPECT_EQ(m.take<proto::Removed>(2).size(), 10'000U);

  m.command(1, put);
  EXPECT_EQ(m.take<proto::Added>(3).size(), 1U);
  m.advance(250);
  EXPECT_EQ(m.take<proto::Removed>(2).front().value(), "10000");
  m.advance(250);
  const std::vector<std::string> rest = m.take_events(2);
  ASSERT_EQ(rest.size(), 5'000U);
  EXPECT_TRUE((decode_as<machine::events, proto::Added>(rest.back()))) << "later events follow";
  EXPECT_EQ(m.next_deadline(), std::nullopt);
}

}  // namespace
}  // namespace atomix::resources::multimap
