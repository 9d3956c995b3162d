// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/calls_of.hpp"
#include "sim/service/resources/picky_text.hpp"
#include "sim/service/resources/queue/taken_element.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/handle/reply.hpp"
#include "resources/handle/resource_names.hpp"
#include "resources/queue/machine.hpp"
#include "resources/queue/queue.hpp"

#include <absl/strings/str_cat.h>

namespace atomix {

inline std::string fields_of(const queue_config& config) {
  return sim::as_text(config.elements_max);
}
inline std::string fields_of(const queued<std::string>& one) {
  return sim::text_of_all(one.place, one.element);
}

}  // namespace atomix

namespace atomix::sim {
namespace {

namespace queue_proto = resources::queue::proto;
using text_queue = queue<std::string>;

std::string taken_at_once(const queue_proto::Taken& reply) {
  if (reply.request() != 0) return {};
  return reply.has_value() ? as_text(reply.value()) : "nil";
}

std::unique_ptr<any_message> acceptance(std::string_view command, const std::string& reply) {
  if (!resources::decode_op_as<resources::queue::machine::commands, queue_proto::Accept>(command))
    return nullptr;
  return std::make_unique<queue_proto::Accepted>(parsed<queue_proto::Accepted>(reply));
}

std::string taken_later(std::uint64_t request, const any_message& event) {
  if (const auto* e = message_as<queue_proto::Accepted>(event); e && e->request() == request) {
    if (e->has_value()) return as_text(e->value());
    return e->waits() ? "" : "nil";
  }
  if (const auto* e = message_as<queue_proto::Given>(event); e && e->request() == request)
    return as_text(e->value());
  if (const auto* e = message_as<queue_proto::TimedOut>(event); e && e->request() == request)
    return "nil";
  if (const auto* e = message_as<queue_proto::Deleted>(event); e && e->request() == request)
    return as_text(absl::AbortedError("deleted"));
  return {};
}

std::string polled_later(std::uint64_t request, const any_message& event) {
  const auto* e = message_as<queue_proto::Deleted>(event);
  return e != nullptr && e->request() == request ? "nil" : taken_later(request, event);
}

/// Sends `Poll`, which stored logs contain, and which clients of the last release still send.
class earlier_queue : public handle {
 public:
  earlier_queue(const std::shared_ptr<invoker>& session, const std::string& name)
      : handle(resources::session_for_name(session, name), name, text_queue::type_name) {}

  [[nodiscard]] future<text_queue::maybe> poll() const {
    const auto value_in = [](const queue_proto::Found& reply) {
      return reply.has_value() ? text_queue::maybe{reply.value()} : std::nullopt;
    };
    return command<resources::queue::machine>(
        queue_proto::Poll{}, resources::reading<queue_proto::Found>(value_in));
  }
};

std::string queue_change_of(const any_message& event, std::optional<queue_change> only) {
  using enum queue_change;
  if (const auto* e = message_as<queue_proto::Added>(event))
    return listens_to(only, added) ? text_of_all(added, e->value()) : "";
  if (!listens_to(only, removed)) return {};
  if (const auto* e = message_as<queue_proto::Removed>(event))
    return text_of_all(removed, e->value());
  return message_as<queue_proto::Cleared>(event) ? text_of_all(cleared, std::nullopt) : "";
}

class queue_calls final : public calls_of<text_queue, resources::queue::machine> {
 public:
  using calls_of::calls_of;

  void bind(const std::shared_ptr<invoker>& session) override {
    calls_of::bind(session);
    monitor()->treat_replies_as_events(acceptance);
    monitor()->observe_replies(std::bind_front(&taken_element::on_reply, &taken_));
  }
  void session_left() override { taken_.on_close_begun(); }
  void session_changed(session_state state) override {
    if (state == session_state::expired || state == session_state::closed)
      taken_.on_session_ended(state == session_state::expired);
  }
  void session_over() override { taken_.expect_none(); }

  // For the checker's queue model all elements are distinct, so that each dequeue matches one
  // enqueue.
  void call(prng& rng) override {
    const std::string element =
        has_everything() ? draw_text(rng) : absl::StrCat(parts().client, " ", ++offered_);
    const auto timeout = draw_timeout(rng, 500);
    switch (rng.below(has_everything() ? 15 : 4)) {
      case 0:
      case 14:
        return ++polls_ % 2 == 0 ? poll() : poll_as_last_release();
      case 1:
        // The wait goes on if the handle is destroyed.
        return take(rng.chance(1, 4) ? another() : it(), timeout);
      case 4:
        return take_without_limit();
      case 5:
        return command<queue_proto::Remove, queue_proto::Answer>(element).from(
            it().remove(element));
      case 6:
        return command<queue_proto::Clear>().from(it().clear());
      case 7:
        return configure(rng.chance(1, 8) ? 1'000'001 : rng.below(20));
      case 8:
      case 9:
      case 10:
      case 11:
        return read(rng, element);
      default:
        return offer(element);
    }
  }

  void look() override {
    look_at(
        it().size(consistency::atomic), "an element was neither read nor put back", [this](auto) {
          return !taken_.is_unread();
        });
  }

  [[nodiscard]] subscription listen(
      prng& rng, const std::shared_ptr<listener_check>& check) override {
    const auto only = draw_kind<queue_change>(rng);
    check->expect(monitor(), [only](const any_message& e) { return queue_change_of(e, only); });
    const auto listener = [this, check](const text_queue::event& e) {
      if (check->hear(e.index, text_of_all(e.kind, e.element), e.status))
        static_cast<void>(it().elements({}, 0, consistency::sequential));
    };
    return command<queue_proto::Listen>().made(listen_to(only, listener));
  }

 private:
  void offer(const std::string& element, const inspection<void>& inspect = {}) {
    command<queue_proto::Offer>(element).from(it().offer(element), inspect);
  }

  // The acceptance follows the reply to the request, so it comes after the loss of the fence.
  void poll() {
    const bool is_stopped = by().wrapper().chosen() == wrapping::fence_lost_after;
    command<queue_proto::Take>(0, false, true)
        .gives<queue_proto::Taken>(taken_at_once)
        .or_ends_with(polled_later)
        .from(it().poll(), [this, is_stopped](const absl::StatusOr<text_queue::maybe>& got) {
          note_read(got);
          if (is_stopped && got.value_or(std::nullopt))
            by().report("fenced writes", "a poll removed an element after the loss of its grant");
        });
  }

  void poll_as_last_release() {
    const earlier_queue earlier{monitor(), parts().resource};
    command<queue_proto::Poll, queue_proto::Found>().from(earlier.poll());
  }

  void take(const text_queue& with, std::chrono::milliseconds timeout) {
    command<queue_proto::Take>(timeout, false, true)
        .gives<queue_proto::Taken>(taken_at_once)
        .or_ends_with(taken_later)
        .from(with.take(timeout), [this](const auto& got) { note_read(got); });
  }

  void note_read(const absl::StatusOr<text_queue::maybe>& got) {
    if (got.value_or(std::nullopt)) taken_.on_read();
  }

  // The same client offers elements until the wait has ended.
  void take_without_limit() {
    const auto is_waiting = std::make_shared<bool>(true);
    command<queue_proto::Take>(0, true, true)
        .gives<queue_proto::Taken>(taken_at_once)
        .or_ends_with(taken_later)
        .ignores_fence()
        .from(it().take(), [this, is_waiting](const absl::StatusOr<std::string>& got) {
          *is_waiting = false;
          if (got.ok()) taken_.on_read();
        });
    offer_later(is_waiting);
  }

  void offer_later(const std::shared_ptr<bool>& is_waiting) {
    by().after(200 * millisecond, [this, is_waiting] {
      if (!*is_waiting) return;
      if (by().is_without_session()) return offer_later(is_waiting);
      offer("late", [this, is_waiting](const absl::Status&) { offer_later(is_waiting); });
    });
  }

  void configure(std::uint64_t elements_max) {
    command<queue_proto::Configure, queue_proto::Configuration>(elements_max)
        .invalid_if(elements_max == 0 || elements_max > 1'000'000)
        .from(it().configure({elements_max}));
  }

  void read(prng& rng, const std::string& element) {
    const freshness level = draw_level(rng);
    if (rng.chance(1, 8)) {
      return query<queue_proto::GetFirst>(consistency::atomic)
          .gives<queue_proto::Found>([](const auto& r) { return after_decoding(as_text(r)); })
          .from(queue<picky_text>{monitor(), parts().resource}.peek());
    }
    switch (rng.below(6)) {
      case 0:
        return query<queue_proto::GetFirst, queue_proto::Found>(level).from(it().peek(level));
      case 1:
        return query<queue_proto::Contains, queue_proto::Answer>(level, element)
            .from(it().contains(element, level));
      case 2:
        return query<queue_proto::GetSize, queue_proto::Size>(level).from(it().size(level));
      case 3:
        return query<queue_proto::GetSize>(level)
            .gives<queue_proto::Size>([](const auto& r) { return as_text(r.elements() == 0); })
            .from(it().is_empty(level));
      default:
        return read_part(rng.below(3), level);
    }
  }

  // Reads the next page, from where the last one ended.
  void read_part(std::size_t count, freshness level) {
    query<queue_proto::Scan, queue_proto::Scanned>(level, place_, count)
        .from(it().elements(place_, count, level), [this](const auto& part) {
          place_ = part.ok() && !part->empty() ? part->front().place : index_t{};
        });
  }

  taken_element taken_{by()};
  std::uint64_t offered_ = 0;
  std::uint64_t polls_ = 0;
  index_t place_;
};

}  // namespace

std::unique_ptr<call_generator> generate_queue_calls(const generator_parts& parts) {
  return std::make_unique<queue_calls>(parts);
}

}  // namespace atomix::sim
