// SPDX-License-Identifier: Apache-2.0
#include "resources/store/range_read.hpp"

#include "resources/store/requests.hpp"
#include "resources/store/selection.hpp"

#include "instrumentation/planted.hpp"

namespace atomix::resources::store {
namespace {

class range_read : public std::enable_shared_from_this<range_read> {
 public:
  range_read(remote from, range_request request, receiver<range_answer> done)
      : from_(std::move(from)), request_(std::move(request)), done_(std::move(done)) {}

  void start() {
    const proto::Range& range = request_.range;
    chosen_.emplace(range);
    count_ = 0;
    bytes_ = 0;
    passed_.clear();
    known_rest_.reset();
    scan_.Clear();
    scan_.set_key(range.key());
    if (!range.range_end().empty()) scan_.set_range_end(range.range_end());
    scan_.set_revision(range.revision());
    scan_.set_keys_only(!chosen_->needs_values());
    ask(request_.level);
  }

 private:
  void ask(consistency level) {
    if (const auto wanted = chosen_->wanted()) scan_.set_limit(*wanted);
    from_.query<proto::Scanned>(
        scan_, level, [self = shared_from_this()](absl::StatusOr<proto::Scanned> slice) {
          slice.ok() ? self->add(*slice) : self->fail(slice.status());
        });
  }

  void fail(const absl::Status& why) {
    const bool is_overtaken =
        is_error_for(refusal::compacted, why) || is_error_for(refusal::deleted, why);
    if (is_overtaken && request_.range.revision() <= 0 && --attempts_left_ > 0) return start();
    done_(why);
  }

  void add(proto::Scanned& slice) {
    if (!scan_.is_sequel()) present_ = slice.revision();
    count_ += slice.count();
    for (proto::Entry& entry : *slice.mutable_kvs()) {
      bytes_ += sizeof entry + entry.key().size() + entry.value().size();
      chosen_->add(std::move(entry));
    }
    if (slice.next().empty() || (!request_.counts_all && chosen_->wanted() == 0U))
      return finish(slice);
    if (request_.counts != nullptr && chosen_->wanted() == 0U && knows_rest_after(slice))
      return finish(slice);
    const absl::Status goes_on = request_.may_go_on ? request_.may_go_on(bytes_) : absl::OkStatus();
    if (!goes_on.ok()) return done_(goes_on);
    if (scan_.revision() <= 0 && !planted(bug::range_mixes_revisions)) scan_.set_revision(present_);
    scan_.set_key(slice.next());
    scan_.set_store(slice.store());
    scan_.set_is_sequel(true);
    from_ = from_.patient();
    ask(consistency::sequential);
  }

  [[nodiscard]] known_counts::ranges ranges_of(const proto::Scanned& slice) const {
    const proto::Range& range = request_.range;
    return {slice.store(), range.revision() > 0 ? range.revision() : present_, range.range_end()};
  }

  // Otherwise it shortens the scan to the part whose count is not known.
  bool knows_rest_after(const proto::Scanned& slice) {
    if (scan_.is_sequel()) passed_.emplace(slice.next(), count_);
    const auto* const rest = request_.counts->find(ranges_of(slice), slice.next());
    if (rest == nullptr || known_rest_) return false;
    known_rest_ = rest->second;
    scan_.set_range_end(rest->first);
    return rest->first == slice.next();
  }

  void finish(const proto::Scanned& last) {
    count_ += known_rest_.value_or(0);
    for (auto& [key, count] : passed_)
      count = count_ - count;
    if (!passed_.empty()) request_.counts->add(ranges_of(last), std::move(passed_));
    done_(range_answer{chosen_->finish(count_, present_), last.store()});
  }

  remote from_;
  const range_request request_;
  const receiver<range_answer> done_;
  int attempts_left_ = 8;
  proto::Scan scan_;
  std::optional<selection> chosen_;
  std::int64_t present_ = 0;
  std::int64_t count_ = 0;
  std::uint64_t bytes_ = 0;
  known_counts::by_first_key passed_;       // where slices ended, and the count before
  std::optional<std::int64_t> known_rest_;  // the count beyond the end of `scan_`
};

}  // namespace

void read_range(remote from, range_request request, receiver<range_answer> done) {
  if (absl::Status valid = validate(request.range); !valid.ok()) return done(std::move(valid));
  std::make_shared<range_read>(std::move(from), std::move(request), std::move(done))->start();
}

}  // namespace atomix::resources::store
