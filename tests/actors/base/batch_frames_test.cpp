// SPDX-License-Identifier: Apache-2.0
// What is sent at once may be more than fits into a frame.
#include "actors/base/batch_frames.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

namespace atomix::actors {
namespace {

/// How many requests each frame has. Expects all of them in order.
std::vector<int> parts_of(const std::vector<std::size_t>& sizes, std::size_t bytes_max) {
  wire::RequestBatch batch;
  for (std::size_t i = 0; i < sizes.size(); ++i)
    batch.add_requests()->mutable_command()->set_entry(
        std::string(sizes[i], static_cast<char>('a' + i)));
  const std::string sent = take_frames(net::frame_type::requests, batch, bytes_max);
  EXPECT_EQ(batch.requests_size(), 0);

  net::frame_parser parser;
  std::vector<net::frame> frames;
  EXPECT_TRUE(parser.push(sent, frames).ok());
  std::vector<int> parts;
  std::size_t next = 0;
  for (const net::frame& f : frames) {
    const auto bytes = f.payload.view();
    wire::RequestBatch part;
    EXPECT_TRUE(part.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())));
    for (const wire::Request& r : part.requests()) {
      EXPECT_EQ(r.command().entry(), std::string(sizes.at(next), static_cast<char>('a' + next)));
      ++next;
    }
    parts.push_back(part.requests_size());
  }
  EXPECT_EQ(next, sizes.size());
  return parts;
}

TEST(batch_frames, are_cut_where_the_next_request_would_not_fit) {
  using parts = std::vector<int>;
  EXPECT_EQ(parts_of({300, 300, 300}, 1'000), parts{3});
  EXPECT_EQ(parts_of({300, 300, 300, 300, 300}, 700), (parts{2, 2, 1}));
  EXPECT_EQ(parts_of({10, 2'000, 10, 10}, 1'000), (parts{1, 1, 2}));
  EXPECT_EQ(parts_of({10, 10}, 1), (parts{1, 1}));
}

}  // namespace
}  // namespace atomix::actors
