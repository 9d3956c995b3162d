// SPDX-License-Identifier: Apache-2.0
#include "actors/session/direct_port.hpp"

#include "actors/base/refusal.hpp"

#include "net/frame.hpp"
#include "net/wire.pb.h"
#include "net/wire_codec.hpp"
#include "resources/handle/consistency.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <chrono>
#include <set>
#include <vector>

namespace atomix::actors {
namespace {

using direct_self = direct_actor::stateful_pointer<direct_state>;

constexpr std::size_t content_bytes_max = 4U << 20U;
// Of one connection, without an answer.
constexpr std::size_t requests_max = 10'000;

/// Its end closes all connections: those, too, of which the actor has not heard yet.
class direct_handler final : public forwarding_handler<direct_actor> {
 public:
  direct_handler(const direct_actor& to, net::transport& network)
      : forwarding_handler(to), network_(network) {}
  ~direct_handler() override {
    for (const net::connection_id c : open_)
      network_.close(c);
  }
  void opened(net::connection_id c, const std::string& remote) override {
    open_.insert(c);
    forwarding_handler::opened(c, remote);
  }
  void closed(net::connection_id c, const absl::Status& why) override {
    open_.erase(c);
    forwarding_handler::closed(c, why);
  }

 private:
  net::transport& network_;
  std::set<net::connection_id> open_;
};

void end_request(direct_state& s, std::uint64_t id, absl::StatusOr<std::string> how) {
  const auto request = s.requests.extract(id);
  if (!request.empty()) request.mapped().done(std::move(how));
}

// --- Requests of ours ------------------------------------------------------------------------

void wake_for(direct_self self, std::uint64_t deadline_ms) {
  const std::chrono::milliseconds due{deadline_ms};
  self->state.next_end.set<patience_ends>(self, direct_actor{self}, alarm::time_point{due});
}

void start(direct_self self, send_request& order) {
  auto& s = self->state;
  const auto to = net::parse_address(order.address);
  if (!to.ok()) return order.done(to.status());
  if (order.content.size() > content_bytes_max) {
    return order.done(absl::InvalidArgumentError(absl::StrCat(
        "a message of ", order.content.size(), " bytes exceeds the limit of ", content_bytes_max)));
  }
  auto& [connection, is_open] = s.dialled[order.address];
  if (connection.is_none()) {
    connection = s.world.network->dial(*to, *s.handler);
    is_open = false;
  }
  const std::uint64_t id = ++s.last_request;
  wire::DirectRequest r;
  r.set_id(id);
  r.set_service(order.name);
  r.set_content(std::move(order.content));
  std::string frame;
  net::append_message_frame(frame, net::frame_type::direct_request, r);
  direct_request kept{connection, is_open, {}, now_ms(self) + order.patience_ms, {}};
  kept.done = std::move(order.done);
  if (is_open) {
    s.world.network->send(connection, std::move(frame));
  } else {
    kept.frame = std::move(frame);
  }
  wake_for(self, kept.deadline_ms);
  s.requests.emplace(id, std::move(kept));
}

void on_opened(direct_self self, net::connection_id connection) {
  auto& s = self->state;
  const auto ours = std::find_if(s.dialled.begin(), s.dialled.end(), [&](const auto& each) {
    return each.second.first == connection;
  });
  if (ours == s.dialled.end()) {
    s.accepted.emplace(connection, 0);
    return;
  }
  ours->second.second = true;
  // The side that accepts a connection takes only a short first frame.
  std::string out;
  net::append_message_frame(out, net::frame_type::client_hello, wire::ClientHello{});
  for (auto& [id, request] : s.requests) {
    if (request.connection != connection) continue;
    out += std::exchange(request.frame, {});
    request.is_sent = true;
  }
  s.world.network->send(connection, std::move(out));
}

void on_closed(direct_self self, const connection_closed& c) {
  auto& s = self->state;
  s.accepted.erase(c.connection);
  std::erase_if(s.dialled, [&](const auto& each) { return each.second.first == c.connection; });
  std::vector<std::pair<std::uint64_t, bool>> over;
  for (const auto& [id, request] : s.requests)
    if (request.connection == c.connection) over.emplace_back(id, request.is_sent);
  for (const auto& [id, is_sent] : over) {
    if (is_sent) {
      end_request(s, id, unknown_outcome(absl::AbortedError(std::string(c.why.message()))));
    } else {
      end_request(s, id, absl::UnavailableError(std::string(c.why.message())));
    }
  }
}

void give_up_late_ones(direct_self self) {
  auto& s = self->state;
  const std::uint64_t now = now_ms(self);
  std::vector<std::uint64_t> late;
  std::optional<std::uint64_t> next;
  for (const auto& [id, request] : s.requests) {
    if (request.deadline_ms <= now) late.push_back(id);
    if (request.deadline_ms > now && (!next || request.deadline_ms < *next))
      next = request.deadline_ms;
  }
  for (const std::uint64_t id : late) {
    const absl::Status why = absl::DeadlineExceededError("the consumer did not answer in time");
    end_request(s, id, s.requests.at(id).is_sent ? unknown_outcome(why) : why);
  }
  if (next) wake_for(self, *next);
}

// --- Requests of others ----------------------------------------------------------------------

void answer(direct_self self, const send_answer& a) {
  auto& s = self->state;
  const auto asked = s.accepted.find(a.connection);
  if (asked == s.accepted.end()) return;
  --asked->second;
  wire::DirectReply r;
  r.set_id(a.id);
  r.set_code(static_cast<std::uint32_t>(a.result.status().code()));
  if (a.result.ok()) {
    r.set_content(*a.result);
  } else {
    r.set_error(std::string(a.result.status().message()));
  }
  std::string frame;
  net::append_message_frame(frame, net::frame_type::direct_reply, r);
  s.world.network->send(a.connection, std::move(frame));
}

void take_request(direct_self self, net::connection_id connection, const wire::DirectRequest& r) {
  auto& s = self->state;
  const auto asked = s.accepted.find(connection);
  if (asked == s.accepted.end()) return;
  const bool is_too_much = ++asked->second > requests_max;
  const auto found = s.services.find(r.service());
  if (is_too_much || found == s.services.end()) {
    const absl::Status why =
        is_too_much ? absl::ResourceExhaustedError("the consumer has too many requests")
                    : absl::NotFoundError("this client does not consume the topic any more");
    return answer(self, {connection, r.id(), why});
  }
  const auto back = caf::actor_cast<caf::weak_actor_ptr>(direct_actor{self});
  const auto reply = [back, connection, id = r.id()](absl::StatusOr<std::string> result) {
    if (const auto to = caf::actor_cast<direct_actor>(back))
      caf::anon_send(to, send_answer{connection, id, std::move(result)});
  };
  run_on(s.callbacks, [handle = found->second, content = r.content(), reply] {
    handle(content, reply);
  });
}

void take_reply(direct_state& s, wire::DirectReply& r) {
  if (r.code() != 0) return end_request(s, r.id(), status_from_wire(r.code(), r.error()));
  end_request(s, r.id(), std::move(*r.mutable_content()));
}

void on_frames(direct_self self, const inbound& in) {
  for (const net::frame& f : in.frames) {
    const auto bytes = f.payload.view();
    const auto size = static_cast<int>(bytes.size());
    wire::DirectRequest request;
    wire::DirectReply reply;
    if (f.type == net::frame_type::direct_request && request.ParseFromArray(bytes.data(), size))
      take_request(self, in.connection, request);
    if (f.type == net::frame_type::direct_reply && reply.ParseFromArray(bytes.data(), size))
      take_reply(self->state, reply);
  }
}

void open(direct_self self, const open_port& order) {
  auto& s = self->state;
  if (s.listens) {
    return order.done(absl::FailedPreconditionError(
        absl::StrCat("This client takes messages at ", s.listens->to_string(), " already.")));
  }
  const auto local = net::parse_address(order.address);
  if (!local.ok()) return order.done(local.status());
  const auto bound = s.world.network->listen(*local, *s.handler);
  if (!bound.ok()) return order.done(bound.status());
  s.listens = *bound;
  order.done(bound->to_string());
}

}  // namespace

direct_state::~direct_state() {
  if (world.network == nullptr) return;
  if (listens) world.network->stop_listening(*listens);
  for (const auto& [address, link] : dialled)
    world.network->close(link.first);
  for (const auto& [id, request] : std::exchange(requests, {})) {
    const absl::Status why = absl::CancelledError("this client was closed before the answer came");
    request.done(request.is_sent ? unknown_outcome(why) : why);
  }
}

direct_actor::behavior_type direct_behavior(
    direct_self self, const world& world, const std::shared_ptr<callback_queue>& callbacks) {
  auto& s = self->state;
  s.world = world;
  s.callbacks = callbacks;
  s.handler = std::make_unique<direct_handler>(direct_actor{self}, *world.network);
  return {
      [=](const inbound& in) { on_frames(self, in); },
      [=](send_request& order) { start(self, order); },
      [=](const send_answer& a) { answer(self, a); },
      [=](const connection_opened& c) { on_opened(self, c.connection); },
      [=](const connection_closed& c) { on_closed(self, c); },
      [=](const patience_ends& ring) {
        if (self->state.next_end.rings(ring)) give_up_late_ones(self);
      },
      [=](const serve_requests& order) {
        if (order.handle) {
          self->state.services[order.name] = order.handle;
        } else {
          self->state.services.erase(order.name);
        }
      },
      [=](const open_port& order) { open(self, order); },
  };
}

}  // namespace atomix::actors
