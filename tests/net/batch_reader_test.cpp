// SPDX-License-Identifier: Apache-2.0
#include "net/batch_reader.hpp"

#include "net/wire.pb.h"

#include <gtest/gtest.h>

#include <string>

namespace atomix::net {
namespace {

std::string two_requests() {
  wire::RequestBatch batch;
  batch.add_requests()->mutable_ping()->set_id(7);
  batch.add_requests()->mutable_status();
  return batch.SerializeAsString();
}

TEST(RequestReader, GivesOneAfterTheOther) {
  // A field of a newer version stands between them.
  const std::string bytes = two_requests() + std::string{"\x12\x01x", 3} + two_requests();
  request_reader requests{bytes};
  for (int i = 0; i < 2; ++i) {
    ASSERT_TRUE(requests.next());
    EXPECT_EQ(requests.other().ping().id(), 7U);
    ASSERT_TRUE(requests.next());
    EXPECT_TRUE(requests.other().has_status());
  }
  EXPECT_FALSE(requests.next());
  EXPECT_FALSE(requests.is_malformed());
}

TEST(RequestReader, StopsAtTheFirstFault) {
  for (const std::string fault : {"\x0a\x05x", "\x0a\x01\xff", "\xff", "\x0b"}) {
    const std::string bytes = two_requests() + fault;
    request_reader requests{bytes};
    EXPECT_TRUE(requests.next());
    EXPECT_TRUE(requests.next());
    EXPECT_FALSE(requests.next());
    EXPECT_TRUE(requests.is_malformed());
    EXPECT_FALSE(requests.next());
  }
}

TEST(RequestReader, LeavesUnusualEncodingsToProtobuf) {
  // Session 7 and sequence 9: reversed, with a padded number, and with a field of a newer version.
  using namespace std::string_literals;
  for (const std::string& body :
       {"\x10\x09\x08\x07"s, "\x08\x87\x00\x10\x09"s, "\x08\x07\x10\x09\x78\x01"s}) {
    const auto size = static_cast<char>(body.size());
    const std::string bytes = std::string{'\x0a', static_cast<char>(size + 2), '\x1a', size} + body;
    request_reader requests{bytes};
    ASSERT_TRUE(requests.next());
    ASSERT_NE(requests.command(), nullptr);
    EXPECT_EQ(requests.command()->session, 7U);
    EXPECT_EQ(requests.command()->sequence, 9U);
  }
}

}  // namespace
}  // namespace atomix::net
