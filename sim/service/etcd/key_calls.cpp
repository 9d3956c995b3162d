// SPDX-License-Identifier: Apache-2.0
#include "sim/service/etcd/key_calls.hpp"

#include "sim/service/resources/call_text.hpp"

#include <absl/strings/substitute.h>

namespace atomix::simulated_etcd {
namespace {

// Only transactions write this key, so its value equals its version.
constexpr const char* counter_key = "0n";

bool has_unknown_condition(const kv::Txn& txn) {
  const auto within = [](const kv::Step& each) {
    return each.has_request_txn() && has_unknown_condition(each.request_txn());
  };
  return std::ranges::any_of(
             txn.compare(), [](const auto& c) { return c.result() > kv::Compare::NOT_EQUAL; })
         || std::ranges::any_of(txn.success(), within)
         || std::ranges::any_of(txn.failure(), within);
}

bool has_only_serializable_ranges(const kv::Txn& txn) {
  const auto is_one = [](const kv::Step& each) {
    return each.request_range().serializable();
  };
  return txn.success_size() + txn.failure_size() > 0 && std::ranges::all_of(txn.success(), is_one)
         && std::ranges::all_of(txn.failure(), is_one);
}

absl::Status too_large_for_etcd() {
  return absl::InvalidArgumentError("etcdserver: request is too large");
}

}  // namespace

void key_calls::write() {
  sim::store_draws draw = draws();
  const std::uint64_t kind = rng_.below(16);
  if (kind < 2) return write_as_it_is<kv::RemoveResult>(rpcs::delete_range, draw.removal());
  if (kind == 2) return maintain();
  if (kind > 7) return transact(draw.writing_txn());
  kv::Put put = draw.put();
  if (rng_.chance(1, 16)) {
    // Make the request exactly as large as the limit, or one byte larger.
    put.set_value(std::string(200, '.'));
    put.mutable_value()->append(
        port_.limits().request_bytes + rng_.below(2) - put.ByteSizeLong(), '.');
  }
  write_as_it_is<kv::PutResult>(rpcs::put, put);
}

template <class Result, class Request>
void key_calls::write_as_it_is(const rpc& method, const Request& request) {
  relayed_operation wanted = as_command(request);
  if (request.ByteSizeLong() > port_.limits().request_bytes) wanted.refusal = too_large_for_etcd();
  caller_.relay<Result, Result>(method, request, wanted, std::identity{});
}

// The port sets the limit of steps, whatever the client says.
void key_calls::transact(kv::Txn request) {
  if (rng_.chance(1, 32)) {
    kv::Txn& within = rng_.chance(1, 2) ? request : *request.add_failure()->mutable_request_txn();
    kv::Compare& unknown = *within.add_compare();
    unknown.set_key("a");
    // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): clients can send any number.
    unknown.set_result(static_cast<kv::Compare::Relation>(4));
  }
  kv::Txn op = request;
  op.set_steps_max(port_.limits().txn_ops == 128 ? 0 : port_.limits().txn_ops);
  relayed_operation wanted = as_command(op);
  if (!sim::specified_txn::has_writes(op)) {
    wanted = {
        resources::encode_op<resources::store::operations::queries>(op),
        has_only_serializable_ranges(op) ? consistency::local : consistency::atomic};
  } else if (op.ByteSizeLong() > port_.limits().request_bytes) {
    wanted.refusal = too_large_for_etcd();
  }
  if (has_unknown_condition(op)) wanted.refusal = absl::InvalidArgumentError("");
  caller_.relay<kv::TxnResult, kv::TxnResult>(rpcs::txn, request, wanted, std::identity{});
}

// Sends the writes and the compaction at once, so that the compaction overtakes watchers.
void key_calls::write_and_compact() {
  const auto writes = static_cast<std::int64_t>(rng_.between(2, 4));
  caller_.add_ends(static_cast<std::size_t>(writes));
  for (std::int64_t i = 0; i < writes; ++i) {
    kv::Put put;
    put.set_key(draws().key());
    write_as_it_is<kv::PutResult>(rpcs::put, put);
  }
  kv::Compact compaction;
  compaction.set_revision(
      caller_.revision_told_to_anybody() + writes - static_cast<std::int64_t>(rng_.below(3)));
  const auto answer = [](const kv::Usage& usage) {
    return done_at(usage.revision());
  };
  caller_.relay<kv::Usage, api::Done>(rpcs::compact, compaction, as_command(compaction), answer);
}

// After a compaction at the newest revision, the port adds an empty one to free that revision's
// history.
void key_calls::maintain() {
  const auto check = [this](const api::Done& done, const open_call& c) {
    std::int64_t wanted = 0;
    for (const auto& each : *c.exchanges) {
      const auto usage = each->is_for_caller && each->as<kv::GetUsage>() ? each->answer<kv::Usage>()
                                                                         : std::nullopt;
      if (usage) wanted = usage->revision();
      if (usage && usage->compacted() == wanted && usage->history_bytes() != 0) wanted = -wanted;
      const auto skip = each->as<kv::Skip>();
      if (!skip) continue;
      port_.require(skip->revision() == 1 - wanted, "a defragmentation drops revisions");
      wanted = each->answer<kv::Usage>().value_or(kv::Usage{}).revision();
    }
    port_.require(done.header().revision() == wanted, "a defragmentation has the wrong revision");
    caller_.succeed();
  };
  kv::Compact compaction;
  compaction.set_revision(caller_.revision_told_to_anybody());
  if (rng_.chance(1, 2)) port_.cluster().store().command<kv::Usage>(compaction, [](const auto&) {});
  caller_.ask<api::Done>(rpcs::defragment, api::Empty{}, check);
}

void key_calls::count_up() {
  kv::Range read;
  read.set_key(counter_key);
  read.set_serializable(rng_.chance(2, 3));
  read_range(read, [this, read](const kv::RangeResult& found) {
    const kv::Entry before = found.kvs().empty() ? kv::Entry{} : found.kvs(0);
    port_.require(
        before.version() == 0 || before.value() == absl::StrCat(before.version()),
        "a guarded write was lost, or applied twice");
    kv::Txn txn;
    kv::Compare& unchanged = *txn.add_compare();
    unchanged.set_key(counter_key);
    unchanged.set_target(kv::Compare::MOD);
    unchanged.set_mod_revision(before.mod_revision());
    kv::Put& put = *txn.add_success()->mutable_request_put();
    put.set_key(counter_key);
    put.set_value(absl::StrCat(before.version() + 1));
    transact(txn);
  });
}

// Only a few long reads run at a time.
void key_calls::read() {
  sim::store_draws draw = draws();
  if (rng_.chance(1, 4)) return transact(draw.reading_txn());
  if (rng_.chance(1, 4)) {
    auto pages = draw.ranged<kv::Range>();
    pages.set_limit(static_cast<std::int64_t>(rng_.between(1, 2)));
    return read_pages(pages);
  }
  const std::size_t reads = rng_.chance(1, 8) ? 8 : 1;
  caller_.add_ends(reads - 1);
  for (std::size_t i = 0; i < reads; ++i) {
    kv::Range range = draw.range();
    // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): clients can send any number.
    if (rng_.chance(1, 64)) range.set_sort_order(static_cast<kv::Range::Order>(3));
    read_range(range, [this](const auto&) { caller_.succeed(); });
  }
}

// Reads in pages, as Kubernetes does to list its objects.
void key_calls::read_pages(const kv::Range& request) {
  read_range(request, [this, request](const kv::RangeResult& page) {
    if (!page.more() || page.kvs().empty()) return caller_.succeed();
    kv::Range next = request;
    next.set_key(page.kvs().rbegin()->key() + '\0');
    if (next.revision() == 0) next.set_revision(page.header().revision());
    read_pages(next);
  });
}

void key_calls::read_range(
    const kv::Range& request, const std::function<void(const kv::RangeResult&)>& then) {
  expected_end wanted;
  if (request.sort_order() > kv::Range::DESCEND)
    wanted.refusal = absl::InvalidArgumentError("etcdserver: invalid sort option");
  if (request.key().empty())
    wanted.refusal = absl::InvalidArgumentError("etcdserver: key is not provided");
  const std::int64_t least =
      request.serializable() ? caller_.told() : caller_.revision_told_to_anybody();
  const auto use = [=, this](const kv::RangeResult& page, const open_call& c) {
    const std::int64_t present = page.header().revision();
    const bool is_atomic =
        !c.exchanges->empty() && c.exchanges->front()->level == consistency::atomic;
    port_.require(
        request.serializable() ? present >= least || c.is_late() : present >= least && is_atomic,
        "a read may miss a revision that was confirmed before it");
    caller_.check_fallback(request.serializable() && request.range_end().empty(), c);
    port_.claim([request, page, present](const sim::specified_keys& keys) {
      kv::RangeResult due =
          read_in(keys.at(request.revision() > 0 ? request.revision() : present), request);
      *due.mutable_header() = page.header();
      const bool is_past = request.revision() <= present && present <= keys.revision();
      if (is_past && due.SerializeAsString() == page.SerializeAsString()) return std::string{};
      return absl::Substitute(
          "the range $0 is $1, not $2",
          sim::as_text(request),
          sim::as_text(page),
          sim::as_text(due));
    });
    then(page);
  };
  caller_.ask<kv::RangeResult>(rpcs::range, request, use, wanted);
}

}  // namespace atomix::simulated_etcd
