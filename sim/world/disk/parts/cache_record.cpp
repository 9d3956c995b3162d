// SPDX-License-Identifier: Apache-2.0
#include "sim/world/disk/parts/cache_record.hpp"

#include "sim/world/disk/parts/inode_tree.hpp"

#include <absl/strings/str_format.h>

#include <algorithm>
#include <optional>

namespace atomix::sim::disk_parts {
namespace {

// Returns an empty text if the contents are equal.
std::string describe_difference(const pages& before, const pages& now) {
  std::optional<std::uint64_t> first;
  std::uint64_t last = 0;
  std::uint64_t count = 0;
  for (std::size_t i = 0; i < std::min(before.count(), now.count()); ++i) {
    if (!before.may_differ(now, i)) continue;
    const std::uint64_t begin = i * pages::page_bytes;
    const std::string one = before.read(begin, pages::page_bytes);
    const std::string other = now.read(begin, pages::page_bytes);
    const auto common = static_cast<std::ptrdiff_t>(std::min(one.size(), other.size()));
    const auto from = std::mismatch(one.begin(), one.begin() + common, other.begin()).first;
    if (from == one.begin() + common) continue;
    const auto to = std::mismatch(one.rend() - common, one.rend(), other.rend() - common).first;
    first = first.value_or(begin + static_cast<std::uint64_t>(from - one.begin()));
    last = begin + static_cast<std::uint64_t>(one.rend() - to) - 1;
    ++count;
  }
  std::string text;
  if (now.size() != before.size())
    text = absl::StrFormat(" has %d bytes instead of %d", now.size(), before.size());
  if (!first) return text;
  return absl::StrFormat(
      "%s lost writes between bytes %d and %d, in %d page%s",
      text.empty() ? "" : text + ", and",
      *first,
      last,
      count,
      count == 1 ? "" : "s");
}

}  // namespace

cache_record::cache_record(const inode_ref& root) : files_(walk(root, in_cache)) {
  contents_.reserve(files_.size());
  for (const auto& [path, each] : files_)
    contents_.push_back(each->cache);
}

std::vector<std::string> cache_record::describe_changes(const inode_ref& root) const {
  std::vector<std::string> sentences;
  names now = walk(root, in_cache);
  auto content = contents_.begin();
  for (const auto& [path, each] : files_) {
    const auto left = now.extract(path);
    const std::string change = !left                   ? " is gone"
                               : left.mapped() != each ? " is an older one of that name again"
                                                       : describe_difference(*content, each->cache);
    if (!change.empty()) sentences.push_back(path + change);
    ++content;
  }
  for (const auto& [path, each] : now)
    sentences.push_back(path + " is back");
  return sentences;
}

}  // namespace atomix::sim::disk_parts
