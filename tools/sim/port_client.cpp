// SPDX-License-Identifier: Apache-2.0
#include "tools/sim/port_client.hpp"

#include "resources/store/requests.hpp"

#include <absl/strings/numbers.h>
#include <absl/strings/str_format.h>

namespace atomix::tools {
namespace {

using resources::store::request_for;

// Only transactions write it, so its value is its version.
constexpr const char* counter_key = "n";
constexpr const char* revision_notes = "revisions of etcd's port";

std::string draw_key(prng& chance) {
  constexpr std::array keys{"a", "a/1", "a/2", "a/3", "b"};
  return keys.at(chance.below(keys.size()));
}

}  // namespace

port_client::port_client(
    const sim::program_parts& client,
    sim::client_holdings& holdings,
    const std::shared_ptr<invoker>& session,
    simulated_port::on_end done)
    : port_(client, session),
      holdings_(holdings),
      name_(client.client),
      done_(std::move(done)),
      favourite_(client.at.chance_for("favourite call of etcd's port").next()) {
  kv::Configure tiny;
  tiny.set_slice_keys_max(2);
  tiny.set_history_bytes(8'000);
  etcd::remote{session, etcd::store_name}.command<kv::Usage>(tiny, [](const auto&) {});
}

// Half of the operations are of one kind in each run, so that clients meet there.
void port_client::operate(prng chance) {
  chance_ = chance;
  constexpr std::array operations{
      &port_client::write,
      &port_client::write_and_compact,
      &port_client::count_up,
      &port_client::read,
      &port_client::watch,
      &port_client::use_lease,
      &port_client::lock,
      &port_client::campaign};
  const std::uint64_t which = chance_.chance(1, 2) ? favourite_ : chance_.next();
  (this->*operations.at(which % operations.size()))();
}

void port_client::note_revision(std::int64_t revision) {
  told_ = std::max(told_, revision);
  holdings_.notes_of(revision_notes).insert(absl::StrFormat("%020d", revision));
}

std::int64_t port_client::revision_told_to_anybody() const {
  const sim::client_notes& all = holdings_.notes_of(revision_notes);
  std::int64_t highest = 0;
  return !all.empty() && absl::SimpleAtoi(*all.rbegin(), &highest) ? highest : 0;
}

kv::Range port_client::draw_range() {
  const std::string key = draw_key(chance_);
  const std::array ranges{key_range{key}, key_range::prefix("a"), key_range::all()};
  return request_for<kv::Range>(ranges.at(chance_.below(ranges.size())));
}

void port_client::write() {
  const std::int64_t least = revision_told_to_anybody();
  if (chance_.chance(1, 4)) {
    const key_range keys = chance_.chance(1, 2) ? draw_key(chance_) : key_range::prefix("a/");
    ask<kv::RemoveResult>(
        "KV/DeleteRange", request_for<kv::Remove>(keys), [this](const auto&) { succeed(); });
    return;
  }
  kv::Txn txn;
  for (const std::string& key : std::set{draw_key(chance_), draw_key(chance_)}) {
    kv::Put& put = *txn.add_success()->mutable_request_put();
    put.set_key(key);
    put.set_value(absl::StrCat(name_, " ", port_.now()));
  }
  ask<kv::TxnResult>("KV/Txn", txn, [this, least](const kv::TxnResult& result) {
    port_.require(result.header().revision() > least, "a write got an old revision");
    succeed();
  });
}

// All at once, so that the compaction overtakes watchers.
void port_client::write_and_compact() {
  const auto send_unseen = [this](const char* method, const etcd::message& request) {
    simulated_port::send(port_.open<etcd::api::Done>(method, [](auto&) {}, [](auto&) {}), request);
  };
  const auto writes = static_cast<std::int64_t>(chance_.between(2, 4));
  for (std::int64_t i = 0; i < writes; ++i) {
    kv::Put put;
    put.set_key(draw_key(chance_));
    send_unseen("KV/Put", put);
  }
  kv::Compact compaction;
  compaction.set_revision(revision_told_to_anybody() + writes);
  send_unseen("KV/Compact", compaction);
  watch();
}

void port_client::count_up() {
  ask<kv::RangeResult>("KV/Range", request_for<kv::Range>(counter_key), [this](const auto& found) {
    count_up_from(found.kvs().empty() ? kv::Entry{} : found.kvs(0));
  });
}

void port_client::count_up_from(const kv::Entry& before) {
  port_.require(
      before.version() == 0 || before.value() == absl::StrCat(before.version()),
      "a guarded write was lost, or applied twice");
  kv::Txn txn;
  kv::Compare& unchanged = *txn.add_compare() = request_for<kv::Compare>(counter_key);
  unchanged.set_target(kv::Compare::MOD);
  unchanged.set_mod_revision(before.mod_revision());
  kv::Put& put = *txn.add_success()->mutable_request_put();
  put.set_key(counter_key);
  put.set_value(absl::StrCat(before.version() + 1));
  *txn.add_success()->mutable_request_range() = *txn.add_failure()->mutable_request_range() =
      request_for<kv::Range>(counter_key);
  ask<kv::TxnResult>("KV/Txn", txn, [this, before](const kv::TxnResult& result) {
    const auto& found = result.responses().rbegin()->response_range().kvs();
    const std::int64_t version = found.empty() ? 0 : found[0].version();
    port_.require(
        result.succeeded() ? version == before.version() + 1 : version > before.version(),
        "a transaction took the wrong branch");
    succeed();
  });
}

// The answer to a transaction has the whole range, so it shows what a page and its count must be.
void port_client::read() {
  kv::Range range = draw_range();
  range.set_serializable(chance_.chance(1, 3));
  range.set_limit(static_cast<std::int64_t>(chance_.below(3)));
  const std::int64_t least = range.serializable() ? told_ : revision_told_to_anybody();
  const sim::sim_time may_be_old_from =
      port_.now() + ((simulated_port::election_timeout_ms - 100) * sim::millisecond);
  ask<kv::RangeResult>("KV/Range", range, [=, this](const kv::RangeResult& page) {
    port_.require(
        page.header().revision() >= least
            || (range.serializable() && port_.now() >= may_be_old_from),
        "a read missed a revision that was confirmed before it");
    kv::Txn txn;
    kv::Range& same = *txn.add_success()->mutable_request_range() = range;
    same.set_revision(page.header().revision());
    same.set_serializable(false);
    ask<kv::TxnResult>("KV/Txn", txn, [this, page](kv::TxnResult& result) {
      kv::RangeResult& wanted = *result.mutable_responses(0)->mutable_response_range();
      *wanted.mutable_header() = page.header();
      port_.require(wanted.SerializeAsString() == page.SerializeAsString(), "a range is wrong");
      succeed();
    });
  });
}

void port_client::watch() {
  const std::uint64_t choice = chance_.below(8);
  if (choice < 4 && watchers_.size() < 4) {
    kv::Range range = draw_range();
    const auto back = static_cast<std::int64_t>(chance_.below(6));
    if (chance_.chance(1, 2)) range.set_revision(std::max<std::int64_t>(1, told_ - back));
    ask<kv::RangeResult>("KV/Range", range, [this, range](kv::RangeResult& entries) {
      watchers_.add(range, entries);
      succeed();
    });
    return;
  }
  if (choice == 4) watchers_.cancel_one(chance_);
  if (choice == 5) watchers_.disturb(chance_);
  watchers_.request_progress();
  succeed();
}

void port_client::check_watchers() {
  ask<kv::RangeResult>("KV/Range", request_for<kv::Range>(counter_key), [this](const auto& now) {
    if (!goal_) goal_ = now.header().revision();
    if (watchers_.size() == 0) return succeed();
    watchers_.cancel_those_at(*goal_);
    watchers_.request_progress();
    done_(absl::UnavailableError("a watcher is behind"));
  });
}

}  // namespace atomix::tools
