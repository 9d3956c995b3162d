// SPDX-License-Identifier: Apache-2.0
// Transactions, and the update of one key that is built on them.
#include "resources/store/conversions.hpp"
#include "resources/store/remote.hpp"
#include "resources/store/requests.hpp"
#include "resources/store/store_base.hpp"
#include "resources/store/update_line.hpp"

#include <absl/strings/str_cat.h>

namespace atomix {
namespace resources::store {
namespace {

using atomix::detail::txn_request;
using atomix::detail::txn_step;

// The handle's enumerations have the same order as Protobuf's.
proto::Compare message_for(const store_condition& condition) {
  using field = store_condition::field;
  auto c = request_for<proto::Compare>(condition.keys);
  c.set_target(static_cast<proto::Compare::Target>(condition.what));
  c.set_result(static_cast<proto::Compare::Relation>(condition.how));
  if (condition.what == field::version) c.set_version(condition.number);
  if (condition.what == field::created) c.set_create_revision(condition.number);
  if (condition.what == field::modified) c.set_mod_revision(condition.number);
  if (condition.what == field::lease) c.set_lease(condition.number);
  if (condition.what == field::value) c.set_value(condition.bytes);
  return c;
}

proto::Step message_for(const txn_step& step) {
  proto::Step made;
  switch (step.what) {
    case txn_step::kind::get:
      *made.mutable_request_range() = request_for<proto::Range>(step.keys);
      break;
    case txn_step::kind::remove:
      *made.mutable_request_delete_range() = request_for<proto::Remove>(step.keys);
      break;
    case txn_step::kind::put:
      made.mutable_request_put()->set_key(step.keys.begin());
      made.mutable_request_put()->set_value(step.value);
      made.mutable_request_put()->set_lease(step.lease);
      break;
  }
  return made;
}

proto::Txn message_for(const txn_request& request) {
  proto::Txn txn;
  for (const store_condition& each : request.conditions)
    *txn.add_compare() = message_for(each);
  for (const txn_step& each : request.then)
    *txn.add_success() = message_for(each);
  for (const txn_step& each : request.otherwise)
    *txn.add_failure() = message_for(each);
  return txn;
}

txn_result<> take_result(proto::TxnResult& reply) {
  txn_result<> result{reply.succeeded(), reply.header().revision()};
  for (proto::StepResult& each : *reply.mutable_responses()) {
    result.removed += static_cast<std::uint64_t>(each.response_delete_range().deleted());
    if (each.has_response_range())
      result.reads.push_back(take_entries(*each.mutable_response_range()));
  }
  return result;
}

// One `update`, as a compare-and-set loop. A failed transaction returns the newer entry, so each
// attempt takes one round trip.
class key_update : public std::enable_shared_from_this<key_update> {
 public:
  using bytes = std::optional<std::string>;
  using function = std::function<absl::StatusOr<bytes>(const bytes&)>;

  /// `change` runs on `queue`: a callback may be waiting for the result.
  key_update(
      remote in,
      std::string key,
      function change,
      promise<bytes> result,
      std::shared_ptr<callback_queue> queue)
      : queue_(std::move(queue)),
        store_(std::move(in)),
        key_(std::move(key)),
        change_(kept_off_loop(queue_, std::move(change))),
        result_(std::move(result)) {}

  void start(update_line::turn own) {
    if (result_.get_future().is_ready()) return;  // cancelled
    turn_ = std::move(own);
    const proto::Txn read = message_for(txn_request{{}, {{txn_step::kind::get, key_}}, {}});
    store_.query<proto::TxnResult>(
        read, consistency::sequential, std::bind_front(&key_update::on_reply, shared_from_this()));
  }

 private:
  void on_reply(absl::StatusOr<proto::TxnResult> reply) {
    if (!reply.ok()) return result_.set(reply.status());
    const txn_result<> done = take_result(*reply);
    if (done.reads.empty()) return result_.set(written_);
    if (result_.get_future().is_ready()) return;  // cancelled
    run_on(queue_, [this, alive = shared_from_this(), found = done.reads.front()] {
      result_.fail_if_throws(
          "A function of update", [&] { attempt(found.empty() ? nullptr : found.data()); });
    });
  }

  void attempt(const store_entry<>* before) {
    absl::StatusOr<bytes> next = change_(before == nullptr ? bytes{} : before->value);
    if (!next.ok()) return result_.set(next.status());
    written_ = *std::move(next);
    const store_condition is_unchanged =
        stored_key(key_).modified() == (before == nullptr ? 0 : before->modified);
    const txn_step write{
        written_ ? txn_step::kind::put : txn_step::kind::remove, key_, written_.value_or("")};
    proto::Txn txn =
        message_for(txn_request{{is_unchanged}, {write}, {{txn_step::kind::get, key_}}});
    // A store that was deleted meanwhile may have the same revision again.
    constexpr std::size_t compared_bytes_max = 3U << 20U;
    if (before != nullptr && before->value.size() + write.value.size() <= compared_bytes_max)
      *txn.add_compare() = message_for(stored_key(key_).value() == before->value);
    if (written_)
      txn.mutable_success(0)->mutable_request_put()->set_ignore_lease(before != nullptr);
    store_.write<proto::TxnResult>(txn, std::bind_front(&key_update::on_reply, shared_from_this()));
  }

  const std::shared_ptr<callback_queue> queue_;
  const remote store_;
  const std::string key_;
  const function change_;
  const promise<bytes> result_;
  bytes written_;  // the value that the last attempt wrote
  update_line::turn turn_;
};

}  // namespace
}  // namespace resources::store

namespace stores = resources::store;

future<txn_result<>> store_base::run(const detail::txn_request& request) const {
  const stores::proto::Txn txn = stores::message_for(request);
  const auto decode = resources::reading<stores::proto::TxnResult>(stores::take_result);
  return stores::may_write(txn) ? command<stores::operations>(txn, decode)
                                : query<stores::operations>(txn, {}, decode);
}

future<store_base::bytes> store_base::update_bytes(
    const std::string& key, raw_update change) const {
  const promise<bytes> result{callbacks()};
  if (session() != unfenced_session()) {
    // The update does not own its session, so it must keep the fence alive.
    change = [fence = session(), plain = std::move(change)](const bytes& before) {
      return plain(before);
    };
  }
  const auto update = std::make_shared<stores::key_update>(
      stores::remote{session(), name()}, key, std::move(change), result, session()->notices());
  const auto line = unfenced_session()->observers().find_or_add(
      absl::StrCat("updates ", name().size(), " ", name(), key),
      [] { return std::make_shared<stores::update_line>(); });
  std::static_pointer_cast<stores::update_line>(line)->join(
      std::bind_front(&stores::key_update::start, update));
  return result.get_future();
}

}  // namespace atomix
