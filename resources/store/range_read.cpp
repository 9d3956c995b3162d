// SPDX-License-Identifier: Apache-2.0
#include "resources/store/range_read.hpp"

#include "resources/store/packed_entries.hpp"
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
    limit_ = range.limit();
    count_ = 0;
    bytes_ = 0;
    passed_.clear();
    known_rest_.reset();
    known_count_.reset();
    packed_.clear();
    scan_.Clear();
    scan_.set_key(range.key());
    if (!range.range_end().empty()) scan_.set_range_end(range.range_end());
    scan_.set_revision(range.revision());
    scan_.set_keys_only(!chosen_->needs_values());
    scan_.set_packs(request_.packs && chosen_->is_plain());
    ask(request_.level);
  }

 private:
  [[nodiscard]] std::int64_t limit() const { return limit_; }
  [[nodiscard]] bool is_page_full() const {
    return scan_.packs() && limit_ > 0 && request_.page_bytes_max != 0
           && bytes_ > request_.page_bytes_max;
  }
  [[nodiscard]] std::int64_t packed_entries() const {
    if (!scan_.packs()) return 0;
    return limit() > 0 ? std::min(count_, limit()) : count_;
  }
  // Whether the read has all its entries, and knows whether more follow.
  [[nodiscard]] bool has_enough() const {
    return scan_.packs() ? limit() > 0 && count_ > limit() : chosen_->wanted() == 0U;
  }
  [[nodiscard]] bool must_count() const { return request_.counts_all && !known_count_; }

  void ask(consistency level) {
    if (const auto wanted = chosen_->wanted()) {
      scan_.set_limit(
          scan_.packs() ? static_cast<std::uint64_t>(limit() - packed_entries()) : *wanted);
      scan_.set_stops_at_limit(!must_count());
    }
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

  void take_entries_of(proto::Scanned& slice) {
    const std::int64_t packed_before = packed_entries();
    count_ += slice.count();
    for (proto::Entry& entry : *slice.mutable_kvs()) {
      bytes_ += sizeof entry + entry.key().size() + entry.value().size();
      chosen_->add(std::move(entry));
    }
    if (slice.packed().empty()) return;
    // Count the bytes as if unpacked, so that the same limit holds for both forms.
    bytes_ += slice.packed().size()
              + static_cast<std::uint64_t>(packed_entries() - packed_before) * sizeof(proto::Entry);
    packed_.push_back(std::move(*slice.mutable_packed()));
  }

  void add(proto::Scanned& slice) {
    if (!scan_.is_sequel()) begin_with(slice);
    take_entries_of(slice);
    if (is_page_full()) limit_ = packed_entries();
    if (slice.next().empty() || (has_enough() && !must_count())) return finish(slice);
    if (request_.counts != nullptr && has_enough() && knows_rest_after(slice)) return finish(slice);
    const std::uint64_t bytes = is_page_full() ? request_.page_bytes_max : bytes_;
    const absl::Status goes_on = request_.may_go_on ? request_.may_go_on(bytes) : absl::OkStatus();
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

  void begin_with(const proto::Scanned& first) {
    present_ = first.revision();
    if (request_.counts == nullptr || first.next().empty()) return;
    const auto* const known = request_.counts->find(ranges_of(first), request_.range.key());
    if (known != nullptr && known->first == request_.range.key()) known_count_ = known->second;
  }

  // Returns whether the count of the remaining keys is known. Otherwise shortens the scan to the
  // part whose count is not.
  bool knows_rest_after(const proto::Scanned& slice) {
    if (scan_.is_sequel()) passed_.emplace(slice.next(), count_);
    const auto* const rest = request_.counts->find(ranges_of(slice), slice.next());
    if (rest == nullptr || known_rest_) return false;
    known_rest_ = rest->second;
    scan_.set_range_end(rest->first);
    return rest->first == slice.next();
  }

  // The next page of a long range begins right after the last key of this one.
  void note_next_page() {
    if (request_.counts == nullptr || !request_.counts_all || packed_.empty()) return;
    if (scan_.is_sequel() || known_count_)
      passed_.emplace(last_key_in(packed_.back()) + '\0', limit());
  }

  void finish(const proto::Scanned& last) {
    count_ = known_count_.value_or(count_ + known_rest_.value_or(0));
    const bool is_cut = scan_.packs() && has_enough();
    if (is_cut) note_next_page();
    for (auto& [key, count] : passed_)
      count = count_ - count;
    if (!passed_.empty()) request_.counts->add(ranges_of(last), std::move(passed_));
    range_answer answer{chosen_->finish(count_, present_), last.store(), std::move(packed_)};
    answer.packed_entries = static_cast<std::size_t>(packed_entries());
    if (is_cut) answer.result.set_more(true);
    done_(std::move(answer));
  }

  remote from_;
  const range_request request_;
  const receiver<range_answer> done_;
  int attempts_left_ = 8;
  proto::Scan scan_;
  std::optional<selection> chosen_;
  std::int64_t present_ = 0;
  std::int64_t limit_ = 0;  // that of the request, until the page is full
  std::int64_t count_ = 0;
  std::uint64_t bytes_ = 0;
  known_counts::by_first_key passed_;        // where slices ended, and the count up to there
  std::optional<std::int64_t> known_rest_;   // the count beyond the end of `scan_`
  std::optional<std::int64_t> known_count_;  // the number of keys in the whole range
  std::vector<std::string> packed_;
};

}  // namespace

void read_range(remote from, range_request request, receiver<range_answer> done) {
  if (absl::Status valid = validate(request.range); !valid.ok()) return done(std::move(valid));
  std::make_shared<range_read>(std::move(from), std::move(request), std::move(done))->start();
}

}  // namespace atomix::resources::store
