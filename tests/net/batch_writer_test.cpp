// SPDX-License-Identifier: Apache-2.0
// What is sent at once may be more than fits into a frame.
#include "net/batch_writer.hpp"

#include "net/flat_message.hpp"

#include <gtest/gtest.h>

#include <cstddef>
#include <string>
#include <vector>

namespace atomix::net {
namespace {

/// How many requests each frame has. Expects all of them in order.
std::vector<int> parts_of(const std::vector<std::size_t>& sizes, std::size_t bytes_max) {
  request_writer batch;
  for (std::size_t i = 0; i < sizes.size(); ++i) {
    const std::string entry(sizes[i], static_cast<char>('a' + i));
    if (i % 3 == 0) {
      batch.add(command_request{.entry = entry});
    } else {
      batch.add().mutable_command()->set_entry(entry);
    }
  }
  const std::string sent = batch.take_frames(bytes_max);
  EXPECT_TRUE(batch.empty());

  frame_parser parser;
  std::vector<frame> frames;
  EXPECT_TRUE(parser.push(sent, frames).ok());
  std::vector<int> parts;
  std::size_t next = 0;
  for (const frame& f : frames) {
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

TEST(batch_writer, cuts_frames_where_the_next_request_would_not_fit) {
  using parts = std::vector<int>;
  EXPECT_EQ(parts_of({300, 300, 300}, 1'000), parts{3});
  EXPECT_EQ(parts_of({300, 300, 300, 300, 300}, 700), (parts{2, 2, 1}));
  EXPECT_EQ(parts_of({10, 2'000, 10, 10}, 1'000), (parts{1, 1, 2}));
  EXPECT_EQ(parts_of({10, 10}, 1), (parts{1, 1}));
}

// Sets each field of the schema, so a new one fails here until the flat message has it too.
template <class Flat, class Message>
void expect_as_protobuf(std::uint64_t number, std::size_t size) {
  using field = google::protobuf::FieldDescriptor;
  Message m;
  const auto& set = *Message::GetReflection();
  for (int i = 0; i < Message::descriptor()->field_count(); ++i) {
    const field* const f = Message::descriptor()->field(i);
    const std::uint64_t n = number - static_cast<std::uint64_t>(i);
    if (f->type() == field::TYPE_UINT64) set.SetUInt64(&m, f, n);
    if (f->type() == field::TYPE_UINT32) set.SetUInt32(&m, f, static_cast<std::uint32_t>(n));
    if (f->type() == field::TYPE_ENUM) set.SetEnumValue(&m, f, static_cast<int>(n));
    if (f->type() == field::TYPE_BOOL) set.SetBool(&m, f, size % 2 == 1);
    if (f->type() == field::TYPE_BYTES)
      set.SetString(&m, f, std::string(size, static_cast<char>(i)));
  }
  const Flat flat = Flat::of(m);
  EXPECT_EQ(
      int{std::tuple_size_v<decltype(Flat::fields(flat))>}, Message::descriptor()->field_count());
  std::string bytes;
  protobuf_wire::append_flat(bytes, flat);
  EXPECT_EQ(bytes, m.SerializeAsString());
  Flat read;
  EXPECT_TRUE(protobuf_wire::read_flat(bytes, read));
  EXPECT_TRUE(Flat::fields(read) == Flat::fields(flat));
}

TEST(flat_messages, have_the_bytes_of_protobuf) {
  for (unsigned bit = 0; bit < 64; ++bit) {
    for (const std::size_t size : {0U, 1U, 127U, 128U, 16'384U}) {
      const std::uint64_t number = std::uint64_t{1} << bit;
      expect_as_protobuf<command_request, wire::Command>(number, size);
      expect_as_protobuf<query_request, wire::Query>(number, size);
      expect_as_protobuf<command_reply, wire::Reply>(number, size);
      expect_as_protobuf<query_reply, wire::QueryReply>(number, size);
    }
  }
}

}  // namespace
}  // namespace atomix::net
