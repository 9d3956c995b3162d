// SPDX-License-Identifier: Apache-2.0
#include "sim/service/resources/edn_values.hpp"
#include "sim/service/resources/machine_operations.hpp"
#include "sim/service/resources/resource_type.hpp"

#include "resources/queue/machine.hpp"

#include <algorithm>
#include <vector>

namespace atomix::sim {
namespace {

namespace queue_proto = resources::queue::proto;
using queue_machine = resources::queue::machine;

class queue_specification final : public specification_with_listeners<
                                      queue_specification,
                                      queue_machine,
                                      queue_proto::Listen,
                                      queue_proto::Unlisten,
                                      checker_model::well_known> {
 public:
  void end_sessions(const std::set<session_id>& sessions) override {
    specification_with_listeners::end_sessions(sessions);
    std::erase_if(requests_, [&](const request& r) {
      return sessions.contains(r.session) || is_revoked(r.session);
    });
    serve();
  }
  void remove() override {
    for (const request& r : requests_) {
      queue_proto::Deleted event;
      event.set_request(r.asked.value());
      tell(r.session, event);
    }
    static_cast<void>(apply({}, queue_proto::Clear{}));
  }
  [[nodiscard]] std::optional<log_time> next_deadline() const override {
    return earliest(requests_, &request::timeout);
  }
  [[nodiscard]] std::vector<std::string> state_queries() const override {
    return encoded(queue_proto::Scan{});
  }

  [[nodiscard]] described_answer describe_answer(
      bool is_query, std::string_view operation, std::string_view answer) const override {
    if (describe_call(is_query, operation).f != "dequeue")
      return specification_with_listeners::describe_answer(is_query, operation, answer);
    if (resources::decode_op_as<queue_machine::commands, queue_proto::Accept>(operation)) {
      const auto got = parsed<queue_proto::Accepted>(answer);
      if (!got.has_value()) return {checker::certainty::failed, {}};
      return {checker::certainty::ok, edn_value(got)};
    }
    // `Found` has the same first field.
    const auto got = parsed<queue_proto::Taken>(answer);
    if (got.accepts()) return {checker::certainty::failed, {}};  // `Accept` takes the element
    return {checker::certainty::ok, edn_value(got), got.request()};
  }
  [[nodiscard]] described_event describe_event(std::string_view event) const override {
    described_event end;
    const auto tell_end = [&end]<class Event>(const Event& m) {
      // A request that timed out changed nothing.
      if constexpr (requires { m.request(); }) end = {m.request(), checker::certainty::failed, {}};
      if constexpr (std::is_same_v<Event, queue_proto::Given>)
        end = {m.request(), checker::certainty::ok, edn_of_bytes(m.value())};
    };
    static_cast<void>(resources::decode_op(queue_machine::events{}, event, tell_end));
    return end;
  }

 private:
  friend specification_of;
  using specification_with_listeners::apply;
  using undo = resources::op_list<queue_proto::Unlisten>;
  using undo_since_1 = resources::op_list<queue_proto::Accept, queue_proto::Withdraw>;
  static constexpr auto yes = yes_or_no<queue_proto::Answer>;

  struct element {
    index_t place;
    std::string value;
  };
  struct request {
    session_id session;
    index_t asked;
    std::optional<log_time> timeout;  // none: for ever
    bool accepts = false;
    bool is_ready = false;  // the waiter was told of an element
    bool is_over = false;   // the waiter was told, and does not wait again
  };

  // These describe calls in the terms of the checker's model `queue`, which knows only enqueues and
  // dequeues.
  static void describe(described_call& said, const queue_proto::Offer& m) {
    said = {{}, "queue", "enqueue", edn_of_bytes(m.value())};
  }
  static void describe(described_call& said, const queue_proto::Poll&) {
    said = {{}, "queue", "dequeue", {}};
  }
  static void describe(described_call& said, const queue_proto::Take&) {
    said = {{}, "queue", "dequeue", {}};
  }
  static void describe(described_call& said, const queue_proto::Accept&) {
    said = {{}, "queue", "dequeue", {}};
  }
  static void describe(described_call&, const google::protobuf::Message&) {}

  specified_answer apply(session_id, const queue_proto::Offer& m) {
    if (elements_.size() >= elements_max_.value_or(resources::backlog_items_max))
      return refused(absl::StatusCode::kResourceExhausted);
    add({index(), m.value()});
    return {};
  }
  specified_answer apply(session_id, const queue_proto::GiveBack& m) {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    const index_t place{m.place()};
    const bool is_taken = std::ranges::contains(elements_, place, &element::place);
    add({place.is_none() || place >= index() || is_taken ? index() : place, m.value()});
    return {};
  }
  specified_answer apply(session_id, const queue_proto::Poll&) {
    queue_proto::Found reply;
    if (!elements_.empty()) reply.set_value(take_out(elements_.begin()));
    return with(reply);
  }
  specified_answer apply(session_id from, const queue_proto::Take& m) {
    queue_proto::Taken reply;
    const bool accepts = m.accepts() && version() >= 1;
    const bool may_wait = m.wait_forever() || m.wait_ms() != 0;
    if (!elements_.empty() && !accepts) {
      reply.set_value(take_out(elements_.begin()));
    } else if (!elements_.empty() || may_wait) {
      request r{from, index(), std::nullopt, accepts, has_spare_element() || !may_wait, !may_wait};
      if (may_wait && !m.wait_forever()) r.timeout = later(now(), m.wait_ms());
      requests_.push_back(r);
      reply.set_request(index().value());
      reply.set_accepts(accepts);
      reply.set_is_ready(r.is_ready);
    }
    return with(reply);
  }
  specified_answer apply(session_id from, const queue_proto::Accept& m) {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    queue_proto::Accepted reply;
    reply.set_request(m.request());
    const auto r = request_of(from, m.request());
    if (r == requests_.end() || !r->is_ready || (elements_.empty() && !r->is_over)) {
      if (r != requests_.end()) r->is_ready = false;
      reply.set_waits(true);
      return with(reply);
    }
    requests_.erase(r);
    if (elements_.empty()) return with(reply);
    reply.set_place(elements_.front().place.value());
    reply.set_value(take_out(elements_.begin()));
    return with(reply);
  }
  specified_answer apply(session_id from, const queue_proto::Withdraw& m) {
    if (version() == 0) return refused(absl::StatusCode::kInvalidArgument);
    if (const auto r = request_of(from, m.request()); r != requests_.end()) requests_.erase(r);
    serve();
    return {};
  }
  specified_answer apply(session_id, const queue_proto::Remove& m) {
    const auto at = std::ranges::find(elements_, m.value(), &element::value);
    if (at == elements_.end()) return yes(false);
    static_cast<void>(take_out(at));
    return yes(true);
  }
  specified_answer apply(session_id, const queue_proto::Clear&) {
    if (elements_.empty()) return {};
    queue_proto::Cleared event;
    event.set_elements(elements_.size());
    elements_.clear();
    tell_listeners(event);
    return {};
  }
  specified_answer apply(session_id, const queue_proto::Configure& m) {
    const std::uint64_t most = resources::backlog_items_max;
    if (!elements_max_)
      elements_max_ = m.elements_max() == 0 ? most : std::min(m.elements_max(), most);
    queue_proto::Configuration reply;
    reply.set_elements_max(*elements_max_);
    return with(reply);
  }

  [[nodiscard]] specified_answer ask(const queue_proto::GetFirst&) const {
    queue_proto::Found reply;
    if (!elements_.empty()) reply.set_value(elements_.front().value);
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const queue_proto::Contains& m) const {
    return yes(std::ranges::contains(elements_, m.value(), &element::value));
  }
  [[nodiscard]] specified_answer ask(const queue_proto::GetSize&) const {
    queue_proto::Size reply;
    reply.set_elements(elements_.size());
    return with(reply);
  }
  [[nodiscard]] specified_answer ask(const queue_proto::Scan& m) const {
    queue_proto::Scanned reply;
    for (const element& e : elements_) {
      const auto count = static_cast<std::uint64_t>(reply.elements_size());
      if (e.place.value() <= m.after() || (m.limit() != 0 && count == m.limit())) continue;
      auto& shown = *reply.add_elements();
      shown.set_place(e.place.value());
      shown.set_value(e.value);
    }
    return with(reply);
  }

  void expire() override {
    for (const request& r : due(requests_, &request::timeout)) {
      if (r.is_ready || (r.accepts && !elements_.empty())) {
        request& late = *request_of(r.session, r.asked.value());
        if (!late.is_ready) make_ready(late);
        late.is_over = true;
        late.timeout.reset();
        continue;
      }
      queue_proto::TimedOut event;
      event.set_request(r.asked.value());
      tell(r.session, event);
      std::erase_if(requests_, [&](const request& each) { return each.asked == r.asked; });
    }
  }
  void add(const element& e) {
    queue_proto::Added event;
    event.set_value(e.value);
    tell_listeners(event);
    elements_.insert(std::ranges::upper_bound(elements_, e.place, {}, &element::place), e);
    serve();
  }
  [[nodiscard]] bool has_spare_element() const {
    return std::ssize(elements_) > std::ranges::count(requests_, true, &request::is_ready);
  }
  void make_ready(request& r) {
    r.is_ready = true;
    queue_proto::Ready event;
    event.set_request(r.asked.value());
    tell(r.session, event);
  }
  void serve() {
    while (has_spare_element()) {
      const auto next = std::ranges::find(requests_, false, &request::is_ready);
      if (next == requests_.end()) return;
      if (next->accepts) {
        make_ready(*next);
        continue;
      }
      queue_proto::Given given;
      given.set_request(next->asked.value());
      given.set_value(take_out(elements_.begin()));
      tell(next->session, given);
      requests_.erase(next);
    }
  }
  /// Finds a request among those that take their element with `Accept`.
  [[nodiscard]] std::vector<request>::iterator request_of(session_id from, std::uint64_t asked) {
    return std::ranges::find_if(requests_, [&](const request& r) {
      return r.accepts && r.session == from && r.asked.value() == asked;
    });
  }
  std::string take_out(std::vector<element>::iterator at) {
    std::string value = at->value;
    elements_.erase(at);
    queue_proto::Removed event;
    event.set_value(value);
    tell_listeners(event);
    return value;
  }

  std::vector<element> elements_;
  std::vector<request> requests_;
  std::optional<std::uint64_t> elements_max_;
};

}  // namespace

std::unique_ptr<specification> specify_queue() {
  return std::make_unique<queue_specification>();
}

}  // namespace atomix::sim
