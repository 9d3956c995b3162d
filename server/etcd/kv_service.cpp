// SPDX-License-Identifier: Apache-2.0
#include "server/etcd/kv_service.hpp"

#include "server/etcd/txn_limit.hpp"

#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"

namespace atomix::server::etcd {
namespace {

constexpr std::uint64_t range_bytes_max = 256U << 20U;
constexpr std::size_t long_reads_max = 4;
constexpr std::size_t long_reads_waiting_max = 10'000;

// The store would mistake an unknown comparison for a known one.
bool has_known_conditions(const kv::Txn& request) {
  const auto are_known = [](const kv::Txn& of) {
    return std::ranges::all_of(of.compare(), [](const kv::Compare& each) {
      return kv::Compare::Relation_IsValid(each.result())
             && kv::Compare::Target_IsValid(each.target());
    });
  };
  bool is_known = are_known(request);
  resources::store::for_each_step(
      request, [&](const kv::Step& step) { is_known = is_known && are_known(step.request_txn()); });
  return is_known;
}

// As in etcd, a transaction is serializable if all its steps are serializable ranges.
bool is_serializable(const kv::Txn& request) {
  const auto is_such_range = [](const kv::Step& step) {
    return step.request_range().serializable();
  };
  return std::ranges::all_of(request.success(), is_such_range)
         && std::ranges::all_of(request.failure(), is_such_range);
}

// The entries go out as the store has encoded them, between the other fields. Only for gRPC.
void send_packed(call& to, resources::store::range_answer& answer) {
  constexpr std::size_t copied_bytes_max = 4'096;
  kv::RangeResult before;
  before.mutable_header()->Swap(answer.result.mutable_header());
  answer.result.clear_header();
  const std::string after = answer.result.SerializeAsString();
  std::size_t size = before.ByteSizeLong() + after.size();
  for (const std::string& slice : answer.packed)
    size += slice.size();
  encoded_response response{grpc_prefix(size) + before.SerializeAsString()};
  for (std::string& slice : answer.packed) {
    size <= copied_bytes_max ? response.append(slice)
                             : response.share(to.hold_for_all(std::move(slice)));
  }
  response.append(after);
  to.send(std::move(response));
}

}  // namespace

void kv_service::long_reads::release() {
  --running;
  while (running < long_reads_max && !waiting.empty()) {
    const auto start = std::move(waiting.front());
    waiting.pop_front();
    start();
  }
}

// One range request. It may outlive its call, and then uses neither the backend nor the request.
class kv_service::range_call : public std::enable_shared_from_this<range_call> {
 public:
  range_call(const kv_service& of, call& c, const kv::Range& request, consistency level)
      : backend_(of.backend_),
        long_reads_(of.long_reads_),
        counts_(of.counts_),
        call_(c.weak_from_this()),
        request_(request),
        level_(level) {}

  void start(const call& c) {
    const auto may_go_on = [this](std::uint64_t bytes) {
      return check_next_slice(bytes);
    };
    read_range(
        backend_.store(traffic::reads, c.principal()),
        {request_, level_, true, may_go_on, counts_, c.body() == encoding::grpc, range_bytes_max},
        [self = shared_from_this()](absl::StatusOr<resources::store::range_answer> answer) {
          self->end(answer);
        });
  }

 private:
  [[nodiscard]] std::shared_ptr<call> open_call() const {
    const auto c = call_.lock();
    return c != nullptr && !c->end() ? c : nullptr;
  }

  bool take_place() {
    if (has_place_ || long_reads_->running == long_reads_max) return has_place_;
    ++long_reads_->running;
    return has_place_ = true;
  }

  absl::Status check_next_slice(std::uint64_t bytes) {
    const auto c = open_call();
    if (c == nullptr || !take_place()) return absl::CancelledError();
    c->await_cluster();
    // No fallback: this member itself is answering.
    if (level_ == consistency::sequential) c->if_late({}, {});
    if (bytes <= range_bytes_max) return absl::OkStatus();
    return absl::ResourceExhaustedError(
        "the range has more than 256 MiB: read it in pages, with a limit and in the order of the "
        "keys");
  }

  void wait_for_place(call& c) {
    if (long_reads_->waiting.size() >= long_reads_waiting_max) return c.finish(too_many_requests());
    long_reads_->waiting.emplace_back([self = shared_from_this()] {
      if (const auto open = self->open_call(); open != nullptr && self->take_place())
        self->start(*open);
    });
  }

  void end(absl::StatusOr<resources::store::range_answer>& answer) {
    if (std::exchange(has_place_, false)) long_reads_->release();
    const auto c = open_call();
    if (c == nullptr) return;
    if (absl::IsCancelled(answer.status())) return wait_for_place(*c);
    // This member may not have applied a write that it has confirmed.
    const bool is_behind =
        answer.ok() ? answer->result.header().revision() < reported_
                    : is_error_for(resources::store::refusal::future_revision, answer.status());
    if (is_behind && level_ == consistency::sequential) {
      level_ = consistency::atomic;
      return start(*c);
    }
    if (!answer.ok()) return c->finish(translate(answer.status()));
    if (is_behind && level_ == consistency::atomic) backend_.forget_revisions();
    backend_.fill(*answer->result.mutable_header(), answer->result.header().revision());
    answer->packed.empty() ? c->send(answer->result) : send_packed(*c, *answer);
  }

  backend& backend_;
  const std::shared_ptr<long_reads> long_reads_;
  const std::shared_ptr<resources::store::known_counts> counts_;
  const std::weak_ptr<call> call_;
  const kv::Range& request_;
  // The highest revision reported before this call.
  const std::int64_t reported_ = backend_.reported();
  consistency level_;
  bool has_place_ = false;
};

// A serializable read shows the writes that this member has confirmed. That may need the leader; if
// none answers in time, the read shows what this member has.
void kv_service::range(call& c, const kv::Range& request) {
  const auto read = [this, &c, &request](consistency level) {
    std::make_shared<range_call>(*this, c, request, level)->start(c);
  };
  if (!request.serializable()) return read(consistency::atomic);
  c.if_late(backend_.timeout_ms(), std::bind_front(read, consistency::local));
  read(consistency::sequential);
}

template <class Result, class Request>
void kv_service::write(call& c, const Request& request) {
  if (request.ByteSizeLong() > backend_.limits().request_bytes)
    return c.finish(request_too_large());
  backend_.write<Result>(c, request, while_open(c, [this, &c](Result& result) {
                           backend_.respond(c, result, result.header().revision());
                         }));
}

void kv_service::put(call& c, const kv::Put& request) {
  write<kv::PutResult>(c, request);
}

void kv_service::remove(call& c, const kv::Remove& request) {
  write<kv::RemoveResult>(c, request);
}

void kv_service::txn(call& c, kv::Txn& request) {
  std::size_t steps = 0;
  resources::store::for_each_step(request, [&steps](const kv::Step&) { ++steps; });
  if (const absl::Status size = check_step_count(steps); !size.ok()) return c.finish(size);
  const std::uint32_t steps_max = backend_.limits().txn_ops;
  request.set_steps_max(steps_max == resources::store::usual_steps_max ? 0 : steps_max);
  if (!has_known_conditions(request))
    return c.finish(absl::InvalidArgumentError("a comparison has an unknown result or target"));
  if (resources::store::may_write(request)) return write<kv::TxnResult>(c, request);
  const auto answer = [this, &c](kv::TxnResult& result) {
    backend_.respond(c, result, result.header().revision());
  };
  const auto read = [this, &c, &request, answer](consistency level) {
    backend_.store(traffic::reads, c.principal())
        .query<kv::TxnResult>(request, level, while_open(c, answer));
  };
  // A transaction without steps may check a lock, so it never gets a stale answer.
  if (is_serializable(request) && request.success_size() + request.failure_size() > 0)
    c.if_late(backend_.timeout_ms(), std::bind_front(read, consistency::local));
  read(consistency::atomic);
}

// After a compaction at the newest revision, the store still has the values that this revision
// removed. A full cluster accepts no put, so an empty revision is added to free them.
void kv_service::defragment(call& c, const api::Empty& /*request*/) {
  const auto answer = [this, &c](const kv::Usage& usage) {
    api::Done done;
    backend_.respond(c, done, usage.revision());
  };
  const auto free_the_rest = [this, &c, answer](const kv::Usage& usage) {
    if (usage.compacted() < usage.revision() || usage.history_bytes() == 0) return answer(usage);
    kv::Skip op;
    op.set_revision(usage.revision() + 1);
    backend_.write<kv::Usage>(c, op, while_open(c, answer));
  };
  backend_.store(traffic::reads, c.principal())
      .query<kv::Usage>(kv::GetUsage{}, consistency::atomic, while_open(c, free_the_rest));
}

void kv_service::compact(call& c, const kv::Compact& request) {
  const auto answer = [this, &c](const kv::Usage& usage) {
    api::Done done;
    backend_.respond(c, done, usage.revision());
  };
  backend_.write<kv::Usage>(c, request, while_open(c, answer));
}

}  // namespace atomix::server::etcd
