// SPDX-License-Identifier: Apache-2.0
#include "tools/etcd/kv_service.hpp"

#include "resources/store/range_read.hpp"
#include "resources/store/requests.hpp"

namespace atomix::tools::etcd {
namespace {

constexpr std::size_t write_bytes_max = 3U << 19U;
constexpr std::uint64_t range_bytes_max = 256U << 20U;
constexpr std::size_t long_reads_max = 4;
constexpr std::size_t long_reads_waiting_max = 10'000;

}  // namespace

void kv_service::long_reads::release() {
  --running;
  while (running < long_reads_max && !waiting.empty()) {
    const auto start = std::move(waiting.front());
    waiting.pop_front();
    start();
  }
}

// It may outlive its call, and then uses neither the backend nor the request.
class kv_service::range_call : public std::enable_shared_from_this<range_call> {
 public:
  range_call(const kv_service& of, call& c, const kv::Range& request)
      : backend_(of.backend_),
        long_reads_(of.long_reads_),
        call_(c.weak_from_this()),
        request_(request),
        level_(request.serializable() ? consistency::sequential : consistency::atomic) {}

  void start(const call& c) {
    const auto may_go_on = [this](std::uint64_t bytes) {
      return check_next_slice(bytes);
    };
    read_range(
        backend_.store(traffic::reads, c.principal()),
        {request_, level_, true, may_go_on},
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
    if (is_behind && std::exchange(level_, consistency::atomic) != consistency::atomic)
      return start(*c);
    if (!answer.ok()) return c->finish(translate(answer.status()));
    if (is_behind) backend_.forget_revisions();
    backend_.respond(*c, answer->result, answer->result.header().revision());
  }

  backend& backend_;
  const std::shared_ptr<long_reads> long_reads_;
  const std::weak_ptr<call> call_;
  const kv::Range& request_;
  const std::int64_t reported_ = backend_.reported();  // before this call
  consistency level_;
  bool has_place_ = false;
};

void kv_service::range(call& c, const kv::Range& request) {
  std::make_shared<range_call>(*this, c, request)->start(c);
}

template <class Result, class Request>
void kv_service::write(call& c, const Request& request) {
  if (request.ByteSizeLong() > write_bytes_max) return c.finish(request_too_large());
  backend_.store(traffic::writes, c.principal())
      .command<Result>(request, while_open(c, [this, &c](Result& result) {
                         backend_.respond(c, result, result.header().revision());
                       }));
}

void kv_service::put(call& c, const kv::Put& request) {
  write<kv::PutResult>(c, request);
}

void kv_service::remove(call& c, const kv::Remove& request) {
  write<kv::RemoveResult>(c, request);
}

void kv_service::txn(call& c, const kv::Txn& request) {
  if (resources::store::may_write(request)) return write<kv::TxnResult>(c, request);
  const auto answer = [this, &c](kv::TxnResult& result) {
    backend_.respond(c, result, result.header().revision());
  };
  backend_.store(traffic::reads, c.principal())
      .query<kv::TxnResult>(request, consistency::atomic, while_open(c, answer));
}

// After a compaction at the newest revision, the store still has the values that this one removed.
// A full cluster takes no put, so an empty revision follows.
void kv_service::defragment(call& c, const api::Empty& /*request*/) {
  const auto answer = [this, &c](const kv::Usage& usage) {
    api::Done done;
    backend_.respond(c, done, usage.revision());
  };
  const auto free_the_rest = [this, &c, answer](const kv::Usage& usage) {
    if (usage.compacted() < usage.revision() || usage.history_bytes() == 0) return answer(usage);
    kv::Skip op;
    op.set_revision(usage.revision() + 1);
    backend_.store(traffic::writes, c.principal()).command<kv::Usage>(op, while_open(c, answer));
  };
  backend_.store(traffic::reads, c.principal())
      .query<kv::Usage>(kv::GetUsage{}, consistency::atomic, while_open(c, free_the_rest));
}

void kv_service::compact(call& c, const kv::Compact& request) {
  const auto answer = [this, &c](const kv::Usage& usage) {
    api::Done done;
    backend_.respond(c, done, usage.revision());
  };
  backend_.store(traffic::writes, c.principal()).command<kv::Usage>(request, while_open(c, answer));
}

}  // namespace atomix::tools::etcd
