// SPDX-License-Identifier: Apache-2.0
// Requests and responses that are read and written in place mean the same to Protobuf.
#include "net/batch_reader.hpp"
#include "net/batch_writer.hpp"

#include "tests/fuzz/target.hpp"

namespace {

using namespace atomix;

template <class Item, class Reader, class Writer>
void check_item(std::string_view item) {
  namespace encoding = net::protobuf_wire;
  std::string batch(encoding::bytes_size(item.size()), '\0');
  encoding::writer{batch.data()}.bytes(net::batch_items_field, item);
  Reader reader{batch};
  Writer expected;
  Item& parsed = expected.add();
  const bool is_item = parsed.ParseFromArray(item.data(), static_cast<int>(item.size()));
  ATOMIX_CHECK(reader.next() == is_item, "the reader accepts what Protobuf accepts");
  if (!is_item) return;
  parsed.DiscardUnknownFields();
  Writer again;
  if (reader.command() != nullptr) again.add(*reader.command());
  if (reader.query() != nullptr) again.add(*reader.query());
  ATOMIX_CHECK(
      again.empty() || again.take_frames(64) == expected.take_frames(64),
      "a call keeps its fields");
}

}  // namespace

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes = fuzz::text_of(data, size);
  check_item<wire::Request, net::request_reader, net::request_writer>(bytes);
  check_item<wire::Response, net::response_reader, net::response_writer>(bytes);
  return 0;
}
