// SPDX-License-Identifier: Apache-2.0
// How bytes travel: they leave at the end of a moment, may be damaged on the way, and are split
// into frames on arrival.
#include "sim/world/network/network.hpp"
#include "sim/world/recording/recorder.hpp"

#include "raft/base/crc32c.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

constexpr std::uint64_t million = 1'000'000;

/// Returns the size of the frame that `bytes` begins with. Frames are sent whole.
std::size_t first_frame_size(std::string_view bytes) {
  std::uint32_t length = 0;
  if (bytes.size() < net::frame_header_bytes) return bytes.size();
  for (unsigned i = 0; i < 4; ++i)
    length |= std::uint32_t{static_cast<unsigned char>(bytes[i])} << (8 * i);
  return std::min<std::size_t>(net::frame_header_bytes + length, bytes.size());
}

bool is_of_channel(std::string_view bytes) {
  return bytes.size() > 4 && bytes[4] == static_cast<char>(net::frame_type::user_message);
}

/// Splits `bytes` without the cost of a parser.
/// Requires: they are whole frames that no fault has altered.
std::vector<net::frame> frames_in(std::string bytes) {
  const shared_bytes all{std::move(bytes)};
  std::vector<net::frame> frames;
  for (std::size_t at = 0, size = 0; at < all.size(); at += size) {
    size = first_frame_size(all.view().substr(at));
    frames.push_back(
        {net::frame_type::user_message,
         all.slice(at + net::frame_header_bytes, size - net::frame_header_bytes)});
  }
  return frames;
}

void flip_a_bit(std::string& frame, prng& rng) {
  // Half of the flips hit the header, where a parser has the least means to detect them.
  const std::size_t header = std::min(net::frame_header_bytes, frame.size());
  const std::size_t at = rng.below(rng.chance(1, 2) ? header : frame.size());
  const auto bit = static_cast<unsigned>(rng.below(8));
  frame[at] = static_cast<char>(static_cast<unsigned char>(frame[at]) ^ (1U << bit));
}

}  // namespace

void network::send(endpoint& owner, net::connection_id id, std::string frames) {
  const end_ref from = ref_of(id);
  side* const sender = find_open(from);
  if (sender == nullptr || sender->owner != &owner) return;
  sender->is_channel = is_of_channel(frames);
  if (sender->outgoing.empty()) {
    sender->outgoing = std::move(frames);
  } else {
    sender->outgoing += frames;
  }
  if (sender->flush_posted) return;
  sender->flush_posted = true;
  // Actors run before events, so whatever else is sent at this moment leaves in the same write.
  world_.at(world_.now(), sender->process, [this, id] { flush_after_step(ref_of(id)); });
}

// What a program sends leaves when its blocking calls have returned.
void network::flush_after_step(end_ref from) {
  const side* const sender = find_open(from);
  if (sender == nullptr) return;
  const sim_time until = sender->is_channel ? world_.blocked_until(sender->process) : 0;
  if (until <= world_.now()) return flush(from);
  world_.at(until, sender->process, [this, from] { flush(from); });
}

std::size_t network::unsent_bytes(end_ref from) {
  constexpr std::size_t kernel_buffers = 4U << 20U;
  const side* const sender = find_open(from);
  if (sender == nullptr || !sender->is_channel) return 0;
  return sender->outgoing.size() + std::max(sender->in_flight, kernel_buffers) - kernel_buffers;
}

void network::flush(end_ref from) {
  side* const sender = find_open(from);
  if (sender == nullptr) return;
  sender->flush_posted = false;
  if (sender->outgoing.empty() || sender->is_dialling) return;
  const host_id to = find(from.other())->host;
  if (sender->is_channel && !passes(*sender, *find(from.other()))) {
    if (sender->is_forgotten) ++counts_.forgotten_met;
    ++links_.counts(sender->host, to).swallowed;
    sender->flush_posted = true;
    world_.after(200 * millisecond, sender->process, [this, from] { flush(from); });
    return watch_for_break(from);
  }
  transmit(from, std::exchange(sender->outgoing, {}));
}

void network::swallow(const side& sender, side& receiver) {
  ++counts_.writes_swallowed;
  if (sender.is_forgotten) ++counts_.forgotten_met;
  ++links_.counts(sender.host, receiver.host).swallowed;
  receiver.misses = true;
  if (observer_ != nullptr) observer_->on_disturbance(sender, receiver);
}

void network::disorder(const side& sender, side& receiver) {
  receiver.disordered = true;
  if (observer_ == nullptr) return;
  observer_->on_disturbance(sender, receiver);
  observer_->on_disturbed_traffic(receiver);
}

void network::transmit(end_ref from, std::string bytes) {
  side& sender = *find(from);
  side& receiver = *find(from.other());
  if (!passes(sender, receiver)) {
    swallow(sender, receiver);
    draw_dropped(from.other(), bytes, message_fate::swallowed);
    watch_for_break(from);
    return;
  }
  ++links_.counts(sender.host, receiver.host).carried;
  if (!sender.is_channel && links_.quality(sender.host, receiver.host).harms_frames())
    return send_frames_apart(from, bytes);
  if (!sender.is_channel && links_.quality(sender.host, receiver.host).bytes_per_second != 0)
    return send_slowly(from, bytes);
  sim_time arrival = world_.now() + links_.delay(sender.host, receiver.host);
  if (sender.is_channel) {
    sender.in_flight += bytes.size();
    if (links_.is_worsened(sender.host, receiver.host)) arrival += harm_channel(from, bytes);
  }
  receiver.next_delivery = std::max(receiver.next_delivery, arrival);
  post_delivery(from.other(), receiver.next_delivery, std::move(bytes), message_fate::arrived);
}

// Each frame arrives when its last byte does. Until then the reader only sees that bytes are
// arriving.
void network::send_slowly(end_ref from, std::string_view bytes) {
  constexpr sim_duration between_reads = 50 * millisecond;
  const end_ref to = from.other();
  const host_id sender = find(from)->host;
  side& receiver = *find(to);
  const link_quality& quality = links_.quality(sender, receiver.host);
  sim_time& at = receiver.next_delivery;
  at = std::max(at, world_.now() + links_.delay(sender, receiver.host));
  const auto show_bytes = [this, to] {
    const side* const reader = find_open(to);
    if (reader != nullptr && passes(*find(to.other()), *reader))
      reader->handler->received(to.id(), {});
  };
  for (std::size_t size = 0; !bytes.empty(); bytes.remove_prefix(size)) {
    size = first_frame_size(bytes);
    const sim_time end =
        std::clamp(quality.thin_until, at, at + size * second / quality.bytes_per_second);
    for (at += between_reads; at < end; at += between_reads)
      world_.at(at, receiver.process, show_bytes);
    post_delivery(to, at = end, std::string{bytes.substr(0, size)}, message_fate::arrived);
  }
}

// TCP retransmits a lost packet with doubling timeouts, and all later bytes wait for it. A flipped
// bit that its checksum misses breaks the connection. Returns the added delay.
sim_duration network::harm_channel(end_ref from, std::string& bytes) {
  constexpr sim_duration first_timeout = 200 * millisecond;
  constexpr sim_duration longest_delay = 3 * second;
  const host_id sender = find(from)->host;
  side& receiver = *find(from.other());
  const link_quality& quality = links_.quality(sender, receiver.host);
  prng rng = links_.noise(sender, receiver.host);
  sim_duration late = 0;
  while (late < longest_delay && rng.chance(quality.lost_ppm, million))
    late = 2 * late + first_timeout;
  if (rng.chance(quality.reordered_ppm, million))
    late += 2 * links_.delay(sender, receiver.host, rng);
  const bool is_altered = rng.chance(quality.corrupt_ppm, million);
  if (is_altered) {
    flip_a_bit(bytes, rng);
    receiver.altered = true;
  }
  if (is_altered || late != 0) ++links_.counts(sender, receiver.host).harmed;
  return late;
}

void network::send_frames_apart(end_ref from, std::string_view bytes) {
  const side& sender = *find(from);
  side& receiver = *find(from.other());
  const link_quality& quality = links_.quality(sender.host, receiver.host);
  // Even reordered frames arrive after the connection has opened.
  const sim_time opening = receiver.next_delivery;
  std::string in_order;
  while (!bytes.empty()) {
    std::string frame{bytes.substr(0, first_frame_size(bytes))};
    bytes.remove_prefix(frame.size());
    prng rng = links_.noise(sender.host, receiver.host);
    const std::uint64_t corrupt = rng.below(million);
    const std::uint64_t repeated = rng.below(million);
    const std::uint64_t lost = rng.below(million);
    const std::uint64_t reordered = rng.below(million);
    if (corrupt < quality.corrupt_ppm || repeated < quality.repeated_ppm || lost < quality.lost_ppm
        || reordered < quality.reordered_ppm)
      ++links_.counts(sender.host, receiver.host).harmed;
    if (repeated < quality.repeated_ppm || lost < quality.lost_ppm
        || reordered < quality.reordered_ppm)
      disorder(sender, receiver);
    if (corrupt < quality.corrupt_ppm) {
      ++counts_.frames_corrupted;
      draw_dropped(from.other(), frame, message_fate::corrupted);
      flip_a_bit(frame, rng);
      receiver.altered = true;
    }
    if (repeated < quality.repeated_ppm) {
      ++counts_.frames_repeated;
      const sim_duration wait = links_.delay(sender.host, receiver.host, rng) * 2;
      post_delivery(
          from.other(), std::max(opening, world_.now() + wait), frame, message_fate::repeated);
    }
    if (lost < quality.lost_ppm) {
      ++counts_.frames_lost;
      ++links_.counts(sender.host, receiver.host).lost;
      draw_dropped(from.other(), frame, message_fate::lost);
      continue;
    }
    if (reordered < quality.reordered_ppm) {
      ++counts_.frames_reordered;
      const sim_duration wait = links_.delay(sender.host, receiver.host, rng) * 3;
      post_delivery(
          from.other(),
          std::max(opening, world_.now() + wait),
          std::move(frame),
          message_fate::arrived);
      continue;
    }
    in_order += frame;
  }
  if (in_order.empty()) return;
  const sim_time arrival = world_.now() + links_.delay(sender.host, receiver.host);
  receiver.next_delivery = std::max(receiver.next_delivery, arrival);
  post_delivery(from.other(), receiver.next_delivery, std::move(in_order), message_fate::arrived);
}

std::uint64_t network::draw(end_ref to, sim_time at, std::string_view bytes) {
  recorder* const record = world_.recording();
  if (record == nullptr) return 0;
  return record->sent(find(to.other())->host, find(to)->host, at, bytes);
}

void network::draw_dropped(end_ref to, std::string_view bytes, message_fate fate) {
  if (world_.recording() != nullptr) record_fate(world_, draw(to, world_.now(), bytes), fate);
}

void network::post_delivery(end_ref to, sim_time at, std::string bytes, message_fate fate) {
  const std::uint64_t arrow = draw(to, at, bytes);
  // The event belongs to the receiving process if that is alive. Otherwise its host answers.
  const side& receiver = *find(to);
  const process_id owner = receiver.owner == nullptr ? process_id{} : receiver.process;
  const process_id judge = world_.is_alive(receiver.process) ? owner : process_id{};
  world_.at(at, judge, [this, to, content = std::move(bytes), arrow, fate]() mutable {
    arrive(to, std::move(content), arrow, fate);
  });
}

void network::arrive(end_ref to, std::string bytes, std::uint64_t arrow, message_fate fate) {
  side* const receiver = find(to);
  if (receiver == nullptr) return;
  side& sender = *find(to.other());
  if (sender.is_channel) sender.in_flight -= bytes.size();
  if (!sender.is_channel && !passes(sender, *receiver)) {
    swallow(sender, *receiver);
    record_fate(world_, arrow, message_fate::swallowed);
    return;
  }
  if (receiver->owner == nullptr) {
    if (half_open_.contains(to.connection)) ++counts_.half_open_met;
    end_other(to, absl::UnavailableError("The other side does not know this connection."), 0);
    return;
  }
  ++counts_.deliveries;
  if (receiver->is_disturbed() && observer_ != nullptr) observer_->on_disturbed_traffic(*receiver);
  record_fate(world_, arrow, fate);
  world_.note(trace_kind::frames, receiver->process, crc32c(bytes), [&] {
    return absl::StrCat(
        bytes.size(), " bytes from host ", sender.host, " on connection ", to.id().value());
  });
  if (sender.is_channel && !receiver->altered)
    return receiver->handler->received(to.id(), frames_in(std::move(bytes)));
  // In one case of eight, a single write is split over several reads.
  prng rng = links_.noise(sender.host, receiver->host);
  std::string_view rest = bytes;
  std::uint64_t cuts = links_.calm() || !rng.chance(1, 8) ? 0 : rng.between(1, 4);
  for (; cuts > 0 && rest.size() > 1; --cuts) {
    const std::size_t cut = rng.between(1, rest.size() - 1);
    hand_over(to, rest.substr(0, cut));
    if (find_open(to) == nullptr) return;
    rest.remove_prefix(cut);
  }
  hand_over(to, rest);
}

void network::hand_over(end_ref to, std::string_view bytes) {
  side& receiver = *find(to);
  std::vector<net::frame> frames;
  const absl::Status parsed = receiver.parser.push(bytes, frames);
  net::connection_handler* const handler = receiver.handler;
  for (const net::frame& f : frames)
    if (observer_ != nullptr) observer_->on_frame(*find(to.other()), receiver, f);
  if (!frames.empty() && !receiver.is_deaf) handler->received(to.id(), std::move(frames));
  if (parsed.ok()) return;
  if (!receiver.altered) {
    findings_.add(
        "framing",
        absl::StrCat("unaltered bytes could not be parsed: ", parsed.message()),
        world_.name_of(receiver.process));
  }
  receiver.owner = nullptr;
  end_other(to, absl::UnavailableError("The other side did not understand."), 0);
  forget_if_over(to.connection);
  handler->closed(to.id(), parsed);
}

void network::watch_for_break(end_ref from) {
  side& sender = *find(from);
  if (sender.breaking) return;
  sender.breaking = true;
  const host_id to = find(from.other())->host;
  prng rng = links_.noise(sender.host, to);
  const sim_duration wait = rng.between(1'000, 3'000) * millisecond;
  const bool patient = rng.chance(1, 2);
  world_.after(wait, sender.process, [this, from, to, patient] {
    side* const waiting = find_open(from);
    if (waiting == nullptr) return;
    waiting->breaking = false;
    // In half of the cases the kernel waits longer than the product does, and the connection stays.
    if (links_.passes(waiting->host, to) || patient) return;
    tell_closed(from, 0, absl::UnavailableError("The other side does not answer any more."));
  });
}

}  // namespace atomix::sim
