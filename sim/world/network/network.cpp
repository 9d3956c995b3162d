// SPDX-License-Identifier: Apache-2.0
// Making, closing and breaking connections. How bytes travel over them is in network_traffic.cpp.
#include "sim/world/network/network.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::sim {
namespace {

constexpr sim_duration dial_timeout = 1 * second;

std::string wildcard_key(host_id host, std::uint16_t port) {
  return absl::StrCat("*", host, ":", port);
}

std::string listener_key(const links& paths, host_id host, const net::address& at) {
  if (is_loopback(at))
    return absl::StrCat("localhost", paths.is_apart(host) ? host + 1 : 0, ":", at.port);
  return is_wildcard(at) ? wildcard_key(host, at.port) : at.to_string();
}

std::string show_connection(net::connection_id id) {
  return absl::StrCat("connection ", id.value());
}

}  // namespace

std::unique_ptr<endpoint> network::attach(host_id host, process_id process) {
  return std::make_unique<endpoint>(*this, host, process);
}

void network::detach(endpoint& gone, bool kernel_alive) {
  gone.detached_ = true;
  for (auto& [name, at] : listeners_)
    if (at.owner == &gone) arrive_queue(at);
  std::erase_if(listeners_, [&](const auto& one) { return one.second.owner == &gone; });
  std::vector<end_ref> ended;
  for (std::uint64_t number = 0; number < connections_.size(); ++number) {
    connection* const one = connections_[number].get();
    for (unsigned which = 0; one != nullptr && which < 2; ++which) {
      if (one->ends[which].owner != &gone) continue;
      one->ends[which].owner = nullptr;
      ended.push_back({number, which});
    }
  }
  for (const end_ref end : ended) {
    if (kernel_alive) end_other(end, absl::UnavailableError("The other side's process ended."), 0);
    forget_if_over(end.connection);
  }
}

absl::StatusOr<net::address> network::listen(
    endpoint& owner, const net::address& local, net::connection_handler& handler) {
  if (absl::Status own = links_.check_local(owner.host_, local); !own.ok()) return own;
  net::address bound = local;
  if (bound.port == 0) bound.port = next_port_++;
  const std::string name = listener_key(links_, owner.host_, bound);
  if (listeners_.contains(name)) {
    return absl::AlreadyExistsError(
        absl::StrCat("Somebody listens on ", bound.to_string(), " already."));
  }
  listeners_[name] = {&owner, &handler, bound, false, {}};
  return bound;
}

void network::stop_listening(const endpoint& owner, const net::address& bound) {
  const auto found = listeners_.find(listener_key(links_, owner.host_, bound));
  if (found == listeners_.end() || found->second.owner != &owner) return;
  arrive_queue(found->second);
  const net::connection_handler* const gone = found->second.handler;
  listeners_.erase(found);
  for (std::uint64_t number = 0; number < connections_.size(); ++number) {
    const connection* const one = connections_[number].get();
    if (one != nullptr && one->ends[1].is_new && one->ends[1].handler == gone)
      close(*one->ends[1].owner, end_ref{number, 1}.id());
  }
}

host_id network::host_at(host_id from, const net::address& remote) const {
  if (!is_loopback(remote) && !is_wildcard(remote)) return links_.find(remote.host);
  if (links_.is_apart(from) || listeners_.contains(wildcard_key(from, remote.port))) return from;
  for (const auto& [key, at] : listeners_) {
    if (links_.is_apart(at.owner->host_)) continue;
    if (at.local.port == remote.port && (is_loopback(at.local) || is_wildcard(at.local)))
      return at.owner->host_;
  }
  return from;
}

net::connection_id network::dial(
    endpoint& owner, const net::address& remote, net::connection_handler& handler) {
  const end_ref dialled{connections_.size(), 0};
  auto made = std::make_unique<connection>();
  made->ends[0].id = dialled.id();
  made->ends[1].id = dialled.other().id();
  made->ends[0].owner = &owner;
  made->ends[0].process = owner.process_;
  made->ends[0].host = owner.host_;
  made->ends[0].shown = owner.shown_;
  made->ends[0].handler = &handler;
  made->ends[0].is_dialling = true;
  connections_.push_back(std::move(made));
  ++counts_.connections;
  if (observer_ != nullptr) observer_->on_dial(*find(dialled));

  // Like the TCP transport, a process falls back on the last answer of the DNS.
  const name_service no_faults;
  const name_service& names = owner.is_operators_ ? no_faults : names_;
  const bool is_answered = names.answers(remote.host);
  if (is_answered) owner.looked_up_.insert(remote.host);
  if (!is_answered) ++counts_.lookups_failed;
  if (!owner.looked_up_.contains(remote.host)) {
    tell_closed(dialled, dial_timeout, absl::UnavailableError("No name server answers."));
    return dialled.id();
  }
  const net::address reached{names.host_of(remote.host), remote.port};
  find(dialled)->is_misled = reached != remote;
  if (reached != remote) ++counts_.dials_misled;

  const host_id to = host_at(owner.host_, reached);
  if (to == links_.hosts()) {
    tell_closed(
        dialled, 5 * millisecond, absl::UnavailableError("No host is called " + remote.host));
    return dialled.id();
  }
  const sim_duration wait = links_.delay(owner.host_, to) + (is_answered ? 0 : dial_timeout / 2);
  world_.after(wait, process_id{}, [this, dialled, reached] { arrive_dial(dialled, reached); });
  return dialled.id();
}

void network::arrive_dial(end_ref from, const net::address& remote) {
  side* const dialled = find_open(from);
  if (dialled == nullptr) return forget_if_over(from.connection);
  const host_id to = host_at(dialled->host, remote);
  const bool there = links_.passes(dialled->host, to);
  if (!there || !links_.passes(to, dialled->host)) {
    ++(there ? links_.counts(to, dialled->host) : links_.counts(dialled->host, to)).swallowed;
    tell_closed(
        from,
        dial_timeout,
        absl::DeadlineExceededError(absl::StrCat("No answer from ", remote.to_string(), ".")));
    return;
  }
  const sim_duration back = links_.delay(to, dialled->host);
  auto listening = listeners_.find(listener_key(links_, to, remote));
  if (listening == listeners_.end()) listening = listeners_.find(wildcard_key(to, remote.port));
  if (listening == listeners_.end()) {
    tell_closed(
        from,
        back,
        absl::UnavailableError(absl::StrCat("Nobody listens on ", remote.to_string(), ".")));
    return;
  }
  if (listening->second.is_paused) return listening->second.queue.push_back(from);
  if (!dialled->has_shaken_hands && handshakes_.cost_at(to) != 0)
    return await_handshake(from, to, remote);
  handshakes_.note_opened(dialled->process);
  side& accepted = find(from.other())[0];
  accepted.owner = listening->second.owner;
  accepted.process = accepted.owner->process_;
  accepted.host = to;
  accepted.shown = accepted.owner->shown_;
  accepted.handler = listening->second.handler;
  accepted.is_new = true;
  dialled->next_delivery = world_.now() + back;
  world_.at(world_.now(), accepted.process, [this, end = from.other()] {
    side* const s = find_open(end);
    if (s == nullptr) return;
    s->is_new = false;
    s->handler->opened(end.id(), "a simulated dialler");
  });
  world_.after(back, dialled->process, [this, from, remote] {
    side* const s = find_open(from);
    if (s == nullptr) return;
    world_.note(trace_kind::connection, s->process, from.connection, [&] {
      return absl::StrCat(show_connection(from.id()), " to ", remote.to_string(), " opened");
    });
    s->is_dialling = false;
    s->handler->opened(from.id(), remote.to_string());
    flush(from);  // sends what was queued during the dial
  });
}

// Only members have a handshake cost. Their own dials skip the queue.
void network::await_handshake(end_ref from, host_id to, const net::address& remote) {
  side& dialled = *find(from);
  dialled.has_shaken_hands = true;
  const auto finish = [this, from, remote] {
    if (side* const s = find(from)) s->queued.reset();
    arrive_dial(from, remote);
  };
  if (handshakes_.cost_at(dialled.host) != 0)
    return world_.after(handshakes_.cost_at(to), process_id{}, finish);
  dialled.queued.emplace(to, world_.now());
  handshakes_.add(to, {[this, from] { return find_open(from) != nullptr; }, finish});
}

void network::pause_accepting(const endpoint& owner) {
  for (auto& [name, at] : listeners_)
    if (at.owner == &owner) at.is_paused = true;
}

void network::resume_accepting(const endpoint& owner) {
  for (auto& [name, at] : listeners_) {
    if (at.owner != &owner) continue;
    at.is_paused = false;
    arrive_queue(at);
  }
}

// Retries the queued dials. Each finds the listener, or a closed port.
void network::arrive_queue(listener& at) {
  for (const end_ref from : std::exchange(at.queue, {})) {
    world_.after(0, process_id{}, [this, from, to = at.local] { arrive_dial(from, to); });
  }
}

void network::close(endpoint& owner, net::connection_id id) {
  const end_ref end = ref_of(id);
  side* const closing = find_open(end);
  if (closing == nullptr || closing->owner != &owner) return;
  flush(end);
  // A session that asks for relays may have several places in one queue.
  const auto is_other_place = [closing](const side& each) {
    return &each != closing && each.owner != nullptr && each.process == closing->process
           && each.queued && each.queued->first == closing->queued->first;
  };
  const auto has_other_place = [&](const std::unique_ptr<connection>& each) {
    return each != nullptr && std::ranges::any_of(each->ends, is_other_place);
  };
  const auto& queued = closing->queued;
  if (queued && !owner.is_operators_ && std::ranges::none_of(connections_, has_other_place))
    handshakes_.note_given_up(queued->first, closing->process, world_.now() - queued->second);
  closing->owner = nullptr;
  const side& other = *find(end.other());
  end_other(end, absl::UnavailableError("The other side closed."), other.next_delivery);
  forget_if_over(end.connection);
}

std::size_t network::open_half(host_id host, std::uint64_t which) {
  std::size_t broken = 0;
  for (std::uint64_t number = 0; number < connections_.size(); ++number) {
    const connection* const one = connections_[number].get();
    if (one == nullptr) continue;
    if (one->ends[0].host != host && one->ends[1].host != host) continue;
    if (one->ends[0].owner == nullptr || one->ends[1].owner == nullptr) continue;
    const auto lost = static_cast<unsigned>((which >> (broken % 6)) & 1U);
    half_open_.insert(number);
    tell_closed({number, lost}, 0, absl::UnavailableError("The connection timed out."));
    ++broken;
  }
  return broken + (open_half_of_guests_ ? open_half_of_guests_(host, which) : 0);
}

std::size_t network::forget(std::uint64_t hosts, std::uint64_t kept) {
  const auto is_behind = [hosts](const side& end) {
    return end.host < 64 && ((hosts >> end.host) & 1U) != 0;
  };
  const auto is_intact = [](const side& end) {
    return end.owner != nullptr && !end.is_forgotten;
  };
  const absl::Status silence = absl::UnavailableError("The connection timed out.");
  std::size_t forgotten = 0;
  for (std::uint64_t number = 0; number < connections_.size(); ++number) {
    connection* const one = connections_[number].get();
    if (one == nullptr || ((kept >> (number % 4)) & 1U) != 0) continue;
    if (one->ends[0].host == one->ends[1].host || std::ranges::none_of(one->ends, is_behind)
        || !std::ranges::all_of(one->ends, is_intact))
      continue;
    for (const unsigned which : {0U, 1U}) {
      one->ends[which].is_forgotten = true;
      tell_closed({number, which}, keep_alive_idle + keep_alive_timeout, silence);
    }
    ++forgotten;
  }
  return forgotten;
}

void network::reset_forgotten() {
  for (std::uint64_t number = 0; number < connections_.size(); ++number) {
    const connection* const one = connections_[number].get();
    if (one == nullptr || !one->ends[0].is_forgotten) continue;
    for (const unsigned which : {0U, 1U})
      tell_closed({number, which}, 0, absl::UnavailableError("The connection was reset."));
  }
}

void network::reset_connections(host_id host, host_id other) {
  for (std::uint64_t number = 0; number < connections_.size(); ++number) {
    const connection* const one = connections_[number].get();
    if (one == nullptr || one->ends[1].owner == nullptr) continue;
    if (one->ends[0].host != host || one->ends[1].host != other) continue;
    for (const unsigned which : {0U, 1U})
      tell_closed({number, which}, 0, absl::UnavailableError("The connection was reset."));
  }
}

bool network::has_connection(
    host_id one,
    host_id other,
    absl::FunctionRef<bool(const connection_end& accepted)> is_such) const {
  return std::any_of(connections_.begin(), connections_.end(), [&](const auto& each) {
    return each != nullptr && each->ends[0].host == one && each->ends[1].host == other
           && each->ends[0].owner != nullptr && each->ends[1].owner != nullptr
           && !each->ends[0].is_forgotten && is_such(each->ends[1]);
  });
}

void network::end_other(end_ref gone, const absl::Status& why, sim_time not_before) {
  const side* const from = find(gone);
  const side* const other = find_open(gone.other());
  if (from == nullptr || other == nullptr || !passes(*from, *other)) return;
  const sim_time at = std::max(not_before, world_.now() + links_.delay(from->host, other->host));
  tell_closed(gone.other(), at - world_.now(), why);
}

void network::tell_closed(end_ref end, sim_duration wait, const absl::Status& why) {
  const side* const told = find_open(end);
  if (told == nullptr) return;
  world_.after(wait, told->process, [this, end, why] {
    side* const closing = find_open(end);
    if (closing == nullptr) return;
    world_.note(trace_kind::connection, closing->process, end.connection + 1, [&] {
      return absl::StrCat(show_connection(end.id()), " closed: ", why.ToString());
    });
    closing->owner = nullptr;
    net::connection_handler* const handler = closing->handler;
    forget_if_over(end.connection);
    handler->closed(end.id(), why);
  });
}

void network::forget_if_over(std::uint64_t number) {
  if (number >= connections_.size() || connections_[number] == nullptr) return;
  const auto& ends = connections_[number]->ends;
  if (ends[0].owner == nullptr && ends[1].owner == nullptr) {
    connections_[number] = nullptr;
    return;
  }
  const end_ref left{number, ends[0].owner == nullptr ? 1U : 0U};
  world_.after(keep_alive_idle, process_id{}, [this, left] { keep_alive(left); });
}

/// Runs TCP keep-alive for a connection whose other end is gone without notice. The kernel does
/// this even while the process is paused.
void network::keep_alive(end_ref end) {
  const side* const left = find_open(end);
  if (left == nullptr || left->is_forgotten) return;  // `forget` has set that timeout
  const host_id gone = find(end.other())->host;
  if (!links_.passes(left->host, gone) || !links_.passes(gone, left->host)) {
    const absl::Status silence = absl::UnavailableError("The connection timed out.");
    return tell_closed(end, keep_alive_timeout, silence);
  }
  const sim_duration wait = links_.delay(left->host, gone) + links_.delay(gone, left->host);
  tell_closed(end, wait, absl::UnavailableError("The other side does not know this connection."));
}

}  // namespace atomix::sim
