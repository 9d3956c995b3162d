// SPDX-License-Identifier: Apache-2.0
#include "resources/store/selection.hpp"

#include <algorithm>

namespace atomix::resources::store {
namespace {

bool is_within(std::int64_t revision, std::int64_t least, std::int64_t most) {
  return revision >= least && (most == 0 || revision <= most);
}

bool sorts_before(proto::Range::Target by, const proto::Entry& a, const proto::Entry& b) {
  if (by == proto::Range::VERSION) return a.version() < b.version();
  if (by == proto::Range::CREATE) return a.create_revision() < b.create_revision();
  if (by == proto::Range::MOD) return a.mod_revision() < b.mod_revision();
  return by == proto::Range::VALUE ? a.value() < b.value() : a.key() < b.key();
}

}  // namespace

bool selection::is_in_key_order() const {
  return request_.sort_target() == proto::Range::KEY
         && request_.sort_order() != proto::Range::DESCEND;
}

bool selection::needs_values() const {
  return !request_.keys_only() || request_.sort_target() == proto::Range::VALUE;
}

bool selection::is_plain() const {
  const proto::Range& r = request_;
  return is_in_key_order() && !r.count_only() && r.min_mod_revision() == 0
         && r.max_mod_revision() == 0 && r.min_create_revision() == 0
         && r.max_create_revision() == 0;
}

// One entry beyond the limit shows that there are more.
std::optional<std::uint64_t> selection::wanted() const {
  const proto::Range& r = request_;
  if (r.count_only()) return 0;
  if (r.limit() <= 0 || !is_in_key_order()) return std::nullopt;
  if (result_.more() || result_.kvs_size() > r.limit()) return 0;
  if (!is_plain()) return std::nullopt;
  return static_cast<std::uint64_t>(r.limit() - result_.kvs_size()) + 1;
}

void selection::add(proto::Entry&& entry) {
  const proto::Range& r = request_;
  if (!is_within(entry.mod_revision(), r.min_mod_revision(), r.max_mod_revision())) return;
  if (!is_within(entry.create_revision(), r.min_create_revision(), r.max_create_revision())) return;
  *result_.add_kvs() = std::move(entry);
  // Cut early, so that memory grows with the limit and not with the range.
  if (r.limit() > 0 && result_.kvs_size() / 2 > r.limit()) sort_and_cut();
}

void selection::sort_and_cut() {
  auto& all = *result_.mutable_kvs();
  const auto is_before = [this](const proto::Entry* a, const proto::Entry* b) {
    if (request_.sort_order() == proto::Range::DESCEND) std::swap(a, b);
    return sorts_before(request_.sort_target(), *a, *b);
  };
  if (!is_in_key_order()) std::stable_sort(all.pointer_begin(), all.pointer_end(), is_before);
  if (request_.limit() <= 0 || all.size() <= request_.limit()) return;
  all.erase(all.begin() + request_.limit(), all.end());
  result_.set_more(true);
}

proto::RangeResult selection::finish(std::int64_t count, std::int64_t revision) {
  sort_and_cut();
  for (proto::Entry& entry : *result_.mutable_kvs())
    if (request_.keys_only()) entry.clear_value();
  result_.set_count(count);
  result_.mutable_header()->set_revision(revision);
  return std::move(result_);
}

}  // namespace atomix::resources::store
