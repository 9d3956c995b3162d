// SPDX-License-Identifier: Apache-2.0
#include "actors/assembly/client_relays.hpp"

#include "actors/base/escaped_text.hpp"
#include "actors/base/parse.hpp"
#include "actors/base/refusal.hpp"
#include "actors/peers/peer_identity.hpp"

#include "net/wire.pb.h"

#include <absl/strings/str_cat.h>

#include <algorithm>

namespace atomix::actors {
namespace {

absl::Status too_much_waits() {
  return absl::UnavailableError("too many bytes wait for a slow reader");
}

}  // namespace

// As for the links between members, the operator's address comes before the recorded one.
absl::StatusOr<net::address> client_relays::address_of(const std::string& member) const {
  if (!view_.heard.contains(member)) return absl::UnavailableError("it is not connected");
  if (relays_.size() >= relays_max) return absl::UnavailableError("it relays too many clients");
  const auto listed = std::ranges::find(setup_.members, member, &actors::member::name);
  const auto known = std::ranges::find(view_.members, member, &known_member::name);
  if (known == view_.members.end()) return absl::UnavailableError("there is no such member");
  const auto recorded = net::parse_address(known->address);
  const bool has_failed = unreachable_as_listed_.contains(member) && recorded.ok();
  return listed == setup_.members.end() || has_failed ? recorded : listed->address;
}

void client_relays::open(
    net::connection_id client, const std::string& remote, const std::string& member) {
  const absl::StatusOr<net::address> address = address_of(member);
  if (!address.ok()) return refuse(client, member, address.status());
  const net::connection_id onward = world_.network->dial(*address, *this);
  relays_[client] = {onward, remote, member};
  clients_[onward] = client;
}

void client_relays::opened(net::connection_id onward, const std::string& /*remote*/) {
  const net::connection_id client = clients_.at(onward);
  const relay& r = relays_.at(client);
  const auto other = certified_name(setup_, *world_.network, onward);
  if (const absl::Status ok = check_dialled(setup_, other, r.member); !ok.ok())
    return end(client, ok);
  wire::RelayedClient origin;
  if (other) origin.set_principal(world_.network->principal(client));
  origin.set_address(absl::StrCat(r.remote, " via ", setup_.name));
  std::string bytes;
  net::append_message_frame(bytes, net::frame_type::relayed_client, origin);
  world_.network->send(onward, std::move(bytes));
}

void client_relays::on_frames(net::connection_id client, const std::vector<net::frame>& frames) {
  constexpr std::size_t waiting_bytes_max = 32U << 10U;
  const auto found = relays_.find(client);
  if (found == relays_.end()) return;
  relay& r = found->second;
  for (const net::frame& f : frames)
    net::append_frame(r.waiting, f.type, f.payload.view());
  if (r.is_accepted ? !has_room(r.onward) : r.waiting.size() > waiting_bytes_max)
    return end(client, too_much_waits());
  if (r.is_accepted) world_.network->send(r.onward, std::exchange(r.waiting, {}));
}

void client_relays::received(net::connection_id onward, std::vector<net::frame> frames) {
  const net::connection_id client = clients_.at(onward);
  relay& r = relays_.at(client);
  std::string bytes;
  for (const net::frame& f : frames) {
    if (f.type == net::frame_type::relayed_client) {
      r.is_accepted = true;
      on_frames(client, {});
      if (!relays_.contains(client)) return;
    } else if (r.is_accepted) {
      net::append_frame(bytes, f.type, f.payload.view());
    } else if (f.type == net::frame_type::refusal) {
      const std::string why = parse<wire::Refusal>(f).value_or(wire::Refusal{}).message();
      return end(client, absl::UnavailableError(why));
    }
  }
  if (!has_room(client)) return end(client, too_much_waits());
  if (!bytes.empty()) world_.network->send(client, std::move(bytes));
}

void client_relays::closed(net::connection_id onward, const absl::Status& why) {
  end(clients_.at(onward), why);
}

// Each relay may have a little under way. Beyond that, all share one limit.
bool client_relays::has_room(net::connection_id to) const {
  constexpr std::size_t own_bytes = 64U << 10U;
  constexpr std::size_t shared_bytes_max = 256U << 20U;
  if (world_.network->unsent_bytes(to) <= own_bytes) return true;
  std::size_t sum = 0;
  for (const auto& [onward, client] : clients_)
    sum += world_.network->unsent_bytes(onward) + world_.network->unsent_bytes(client);
  return sum <= shared_bytes_max;
}

void client_relays::end(net::connection_id client, const absl::Status& why) {
  const auto ended = relays_.extract(client);
  if (ended.empty()) return;
  const relay& r = ended.mapped();
  clients_.erase(r.onward);
  world_.network->close(r.onward);
  // The next client tries the member's other address.
  if (!r.is_accepted && unreachable_as_listed_.erase(r.member) == 0)
    unreachable_as_listed_.insert(r.member);
  why.ok() ? close_client_(client) : refuse(client, r.member, why);
}

// Whatever the cause is, the client may find another way.
void client_relays::refuse(
    net::connection_id client, const std::string& member, const absl::Status& why) {
  const std::string text =
      absl::StrCat(setup_.name, " cannot relay to ", escaped(member), ": ", why.message());
  world_.network->send(client, refusal_frame(absl::UnavailableError(text)));
  close_client_(client);
}

void client_relays::close_all() {
  while (!relays_.empty())
    on_closed(relays_.begin()->first);
}

}  // namespace atomix::actors
