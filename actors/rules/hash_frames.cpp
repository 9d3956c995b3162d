// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/hash_frames.hpp"

#include "actors/base/parse.hpp"

#include "net/wire.pb.h"

namespace atomix::actors {
namespace {

std::optional<state_hashes> hashes_of_message(const wire::StateHashes& said) {
  if (said.index() == 0 || said.resources_size() != said.hashes_size()) return std::nullopt;
  state_hashes hashes{index_t{said.index()}, {}, said.is_independent()};
  for (int i = 0; i < said.resources_size(); ++i)
    hashes.all.push_back({said.resources(i), said.hashes(i)});
  return hashes;
}

}  // namespace

std::string frame_of_hashes(const state_hashes& hashes) {
  wire::QuietHashes message;
  wire::StateHashes& found = *message.mutable_found();
  found.set_index(hashes.index.value());
  found.set_is_independent(hashes.is_independent);
  for (const auto& [resource, hash] : hashes.all) {
    found.add_resources(resource);
    found.add_hashes(hash);
  }
  std::string bytes;
  if (!hashes.quiet) {
    net::append_message_frame(bytes, net::frame_type::state_hashes, found);
    return bytes;
  }
  message.set_round(hashes.quiet->number);
  message.set_resource(hashes.quiet->from.resource);
  message.set_position(hashes.quiet->from.position);
  message.set_bytes(hashes.quiet->from.bytes);
  net::append_message_frame(bytes, net::frame_type::quiet_hashes, message);
  return bytes;
}

std::optional<state_hashes> hashes_in(const net::frame& f) {
  if (f.type == net::frame_type::state_hashes) {
    const auto said = parse<wire::StateHashes>(f);
    return said ? hashes_of_message(*said) : std::nullopt;
  }
  const auto said = parse<wire::QuietHashes>(f);
  if (!said) return std::nullopt;
  std::optional<state_hashes> hashes = hashes_of_message(said->found());
  if (hashes)
    hashes->quiet = quiet_round{said->round(), {said->resource(), said->position(), said->bytes()}};
  return hashes;
}

}  // namespace atomix::actors
