// SPDX-License-Identifier: Apache-2.0
#include "resources/queue/takes.hpp"

#include "resources/handle/fenced_grant.hpp"
#include "resources/handle/reply.hpp"
#include "resources/handle/retry_when_full.hpp"
#include "resources/queue/machine.hpp"
#include "resources/queue/removal_pause.hpp"

#include "instrumentation/planted.hpp"

#include <cstdint>
#include <mutex>
#include <utility>

namespace atomix::resources::queue {

/// One `take` or `poll`. Thread-safe, because users cancel it on their own threads.
class takes::call : public std::enable_shared_from_this<call> {
 public:
  enum class kind : std::uint8_t { take, poll };
  enum class wish : std::uint8_t { element, cancelled, abandoned };

  call(
      kind what,
      const std::shared_ptr<invoker>& by,
      const std::shared_ptr<takes>& owner,
      const std::string& queue,
      std::shared_ptr<element_return> back)
      : kind_(what),
        result_(by->callbacks()),
        session_(by),
        owner_(owner),
        queue_{queue, std::string{machine::type_name}},
        back_(std::move(back)) {}

  [[nodiscard]] const promise<element>& result() const { return result_; }
  [[nodiscard]] element_return& back() const { return *back_; }
  [[nodiscard]] bool is_poll() const { return kind_ == kind::poll; }
  /// Returns the future for the caller. Call it once.
  [[nodiscard]] future<element> controlled_result() {
    const auto self = shared_from_this();
    return result_.get_future().controlled_by(
        std::make_shared<call_control>(
            [self] { self->give_up(wish::cancelled); },
            [self] { self->give_up(wish::abandoned); }));
  }

  void give_up(wish how) {
    std::unique_lock lock{mutex_};
    wish_ = std::max(wish_, how);
    follow_wish(lock);
  }
  /// The request can be withdrawn from now on.
  void begin_waiting(index_t request) {
    std::unique_lock lock{mutex_};
    withdrawable_ = request;
    follow_wish(lock);
  }
  /// Returns false if the request was withdrawn.
  [[nodiscard]] bool end_waiting() {
    const std::lock_guard lock{mutex_};
    withdrawable_ = {};
    return !is_withdrawn_;
  }
  void deliver(const std::string& value) {
    std::unique_lock lock{mutex_};
    unread_ = value;
    follow_wish(lock);
    result_.set(element{value});
  }

 private:
  // Withdraws the request, or returns its element, if the user has given up. Releases the lock.
  void follow_wish(std::unique_lock<std::mutex>& lock) {
    const index_t request = wish_ == wish::element ? index_t{} : std::exchange(withdrawable_, {});
    const auto unread = wish_ == wish::abandoned ? std::exchange(unread_, {}) : std::nullopt;
    is_withdrawn_ = is_withdrawn_ || !request.is_none();
    lock.unlock();
    if (unread) back_->start(*unread);
    if (request.is_none()) return;
    proto::Withdraw op;
    op.set_request(request.value());
    const absl::Status cancelled = absl::CancelledError("The wait for an element was cancelled.");
    send(encode_op<machine::commands>(op), [owner = owner_, request, cancelled](const auto& reply) {
      // An error may come on the user's thread. The session is about to end then.
      if (const auto all = owner.lock(); all && reply.ok()) all->end(request, cancelled);
    });
    result_.set(cancelled);
  }
  void send(const std::string& operation, const completion& done) const {
    if (const auto by = session_.lock()) command_with_retry(by, queue_, operation, done);
  }

  const kind kind_;
  const promise<element> result_;
  const std::weak_ptr<invoker> session_;
  const std::weak_ptr<takes> owner_;
  const resource_name queue_;
  const std::shared_ptr<element_return> back_;
  std::mutex mutex_;  // guards what is below
  wish wish_ = wish::element;
  index_t withdrawable_;
  bool is_withdrawn_ = false;
  element unread_;
};

future<takes::element> takes::ask(
    const std::shared_ptr<invoker>& by,
    std::string operation,
    std::shared_ptr<element_return> back) {
  const auto self = std::static_pointer_cast<takes>(shared_from_this());
  const auto one = std::make_shared<call>(call::kind::take, by, self, name(), std::move(back));
  removal_pause::after(*by, name(), [by, self, one, operation = std::move(operation)] {
    self->send_request(*by, nullptr, one, operation);
  });
  return one->controlled_result();
}

future<takes::element> takes::poll(
    const std::shared_ptr<invoker>& by,
    const std::shared_ptr<invoker>& fence,
    std::shared_ptr<element_return> back) {
  const auto self = std::static_pointer_cast<takes>(shared_from_this());
  const auto one = std::make_shared<call>(call::kind::poll, by, self, name(), std::move(back));
  removal_pause::after(*by, name(), [by, fence, self, one] {
    // Before version 1 of the queue, the request itself removes the element.
    const absl::Status is_open = one->back().begin_removal();
    if (!is_open.ok()) return one->result().set(is_open);
    proto::Take op;
    op.set_accepts(true);
    self->send_request(fence ? *fence : *by, fence, one, encode_op<machine::commands>(op));
  });
  return one->controlled_result();
}

// Only the commands under way own `fence`. It owns the session, which a future must not keep alive.
void takes::send_request(
    invoker& by,
    const std::shared_ptr<invoker>& fence,
    const std::shared_ptr<call>& one,
    std::string operation) {
  const auto self = std::static_pointer_cast<takes>(shared_from_this());
  const resource_name queue{name(), std::string{machine::type_name}};
  completion done = [self, one, fence](const absl::StatusOr<outcome>& reply) {
    self->on_asked(one, fence, reply);
  };
  // A poll is a write, which a lost guard stops. A wait goes on.
  if (one->is_poll()) return by.guarded_command(queue, std::move(operation), std::move(done));
  by.command(queue, std::move(operation), std::move(done));
}

void takes::on_asked(
    const std::shared_ptr<call>& one,
    const std::shared_ptr<invoker>& fence,
    const absl::StatusOr<outcome>& reply) {
  const absl::StatusOr<proto::Taken> answer = parse_reply<proto::Taken>(reply);
  if (answer.ok() && answer->has_value()) return one->deliver(answer->value());
  one->back().settle();
  if (!answer.ok()) return one->result().set(answer.status());
  const index_t request{answer->request()};
  if (request.is_none()) return one->result().set(element{});
  if (open_.empty()) pin();
  open_.emplace(request, one);
  if (answer->accepts()) one->begin_waiting(request);
  // A request without a wait is always ready here, so no event accepts it without its fence.
  if (answer->is_ready()) accept(request, fence);
}

void takes::accept(index_t request, const std::shared_ptr<invoker>& fence) {
  const auto found = open_.find(request);
  if (found == open_.end() || !found->second->end_waiting()) return;
  if (!found->second->back().begin_removal().ok()) return;  // the close ends the request
  const std::shared_ptr<invoker> by = fence ? fence : session();
  if (by == nullptr) return;
  proto::Accept op;
  op.set_request(request.value());
  const auto self = std::static_pointer_cast<takes>(shared_from_this());
  command_with_retry(
      by,
      {name(), std::string{machine::type_name}},
      encode_op<machine::commands>(op),
      // A retry needs `fence` alive.
      [self, request, fence](const absl::StatusOr<outcome>& reply) {
        self->on_accepted(request, reply);
      },
      [self, request] { return self->open_.contains(request); });
}

void takes::on_accepted(index_t request, const absl::StatusOr<outcome>& reply) {
  const absl::StatusOr<proto::Accepted> answer = parse_reply<proto::Accepted>(reply);
  if (!open_.contains(request)) return;
  const std::shared_ptr<call> one = open_.at(request);
  if (!answer.ok() || !answer->has_value()) one->back().settle();
  if (!answer.ok()) {
    // Any other error precedes the end of the session, or the event of a deletion.
    const bool is_final =
        reply.ok() || absl::IsPermissionDenied(reply.status()) || is_fenced_off(reply.status());
    if (!is_final) return;
    one->result().set(answer.status());
    one->give_up(call::wish::cancelled);
    return one->begin_waiting(request);
  }
  if (answer->waits()) return one->begin_waiting(request);
  if (!answer->has_value() || planted(bug::take_drops_element)) return end(request, element{});
  static_cast<void>(remove(request));
  one->back().set_place(answer->place());
  one->deliver(answer->value());
}

void takes::on_event(index_t /*at*/, std::string_view event) {
  if (const auto e = decode_as<machine::events, proto::Ready>(event)) accept(index_t{e->request()});
  if (const auto e = decode_as<machine::events, proto::Given>(event))
    end(index_t{e->request()}, element{e->value()});
  if (const auto e = decode_as<machine::events, proto::TimedOut>(event))
    end(index_t{e->request()}, element{});
  if (const auto e = decode_as<machine::events, proto::Deleted>(event))
    on_deleted(index_t{e->request()});
}

void takes::on_deleted(index_t request) {
  const auto found = open_.find(request);
  // The deletion has emptied the queue, which is an answer to a poll.
  if (found != open_.end() && found->second->is_poll()) return end(request, element{});
  end(request,
      absl::AbortedError("The queue was deleted while this request waited for an element."));
}

void takes::on_state(session_state state) {
  if (state != session_state::expired && state != session_state::closed) return;
  fail_all(unknown_outcome(
      absl::AbortedError(
          "The session ended (" + std::string(to_string(state)) + ") before the answer came.")));
}

void takes::fail_all(const absl::Status& why) {
  unpin();
  // A continuation may ask again.
  for (const auto& [request, one] : std::exchange(open_, {})) {
    static_cast<void>(one->end_waiting());
    one->back().settle();
    one->result().set(why);
  }
}

void takes::end(index_t request, absl::StatusOr<element> result) {
  const auto one = remove(request);
  if (one == nullptr) return;
  one->back().settle();
  one->result().set(std::move(result));
}

std::shared_ptr<takes::call> takes::remove(index_t request) {
  const auto found = open_.extract(request);
  if (found.empty()) return nullptr;
  if (open_.empty()) unpin();
  static_cast<void>(found.mapped()->end_waiting());
  return found.mapped();
}

}  // namespace atomix::resources::queue
