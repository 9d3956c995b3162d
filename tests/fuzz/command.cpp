// SPDX-License-Identifier: Apache-2.0
// A command that is read in place means what Protobuf says, and what Protobuf writes is read so.
#include "actors/rules/command_view.hpp"

#include "resources/session.pb.h"

#include "tests/fuzz/target.hpp"

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using atomix::actors::command_view;
  const std::string bytes{atomix::fuzz::text_of(data, size)};
  atomix::log::Entry parsed;
  const bool is_command = parsed.ParseFromString(bytes) && parsed.has_command();
  const command_view expected = command_view::of(parsed.command());
  const atomix::shared_bytes given{bytes};
  if (const auto in_place = command_view::in(given))
    ATOMIX_CHECK(is_command && *in_place == expected, "both readers agree");
  parsed.DiscardUnknownFields();
  if (!is_command || parsed.command().ByteSizeLong() == 0) return 0;
  const atomix::shared_bytes written{parsed.SerializeAsString()};
  ATOMIX_CHECK(command_view::in(written) == expected, "ordinary commands are read in place");
  return 0;
}
