// SPDX-License-Identifier: Apache-2.0
#include "actors/history/value.hpp"

#include <algorithm>
#include <bit>
#include <type_traits>

namespace atomix::checker {
namespace {

template <class T>
std::strong_ordering compare(const T& a, const T& b) {
  return a <=> b;
}
std::strong_ordering compare(double a, double b) {
  return std::strong_order(a, b);
}
template <class T>
std::strong_ordering compare(const shared<T>& a, const shared<T>& b) {
  return a.is_same_as(b) ? std::strong_ordering::equal : *a <=> *b;
}

std::strong_ordering compare_all(const std::vector<value>& a, const std::vector<value>& b) {
  for (std::size_t i = 0; i < a.size() && i < b.size(); ++i) {
    const auto order = a[i] <=> b[i];
    if (order != 0) return order;
  }
  return a.size() <=> b.size();
}

void mix(std::uint64_t& hash, std::uint64_t more) {
  hash = (hash ^ more) * 0x9e3779b97f4a7c15ULL;
  hash ^= hash >> 32U;
}

void mix_text(std::uint64_t& hash, std::string_view text) {
  std::uint64_t h = 0xcbf29ce484222325ULL;
  for (const char c : text)
    h = (h ^ static_cast<unsigned char>(c)) * 0x100000001b3ULL;
  mix(hash, h);
}

struct hasher {
  std::uint64_t& hash;
  void operator()(std::monostate) const {}
  void operator()(bool b) const { mix(hash, b ? ~1ULL : ~2ULL); }
  void operator()(std::int64_t n) const { mix(hash, static_cast<std::uint64_t>(n)); }
  void operator()(double d) const { mix(hash, std::bit_cast<std::uint64_t>(d)); }
  void operator()(const std::string& s) const { mix_text(hash, s); }
  void operator()(const keyword& k) const {
    mix(hash, 1);
    mix_text(hash, k.name);
  }
  void operator()(const symbol& s) const {
    mix(hash, 2);
    mix_text(hash, s.name);
  }
  void operator()(const list& l) const { all(l.items); }
  void operator()(const dictionary& d) const {
    for (const auto& [k, v] : d.entries) {
      mix(hash, hash_of(k));
      mix(hash, hash_of(v));
    }
  }
  void operator()(const tagged& t) const {
    mix_text(hash, t.tag);
    all(t.items);
  }
  void all(const std::vector<value>& items) const {
    for (const value& v : items)
      mix(hash, hash_of(v));
  }
};

}  // namespace

bool operator==(const list& a, const list& b) {
  return a.items == b.items;
}
std::strong_ordering operator<=>(const list& a, const list& b) {
  return compare_all(a.items, b.items);
}

bool operator==(const dictionary& a, const dictionary& b) {
  return a.is_set == b.is_set && a.entries == b.entries;
}
std::strong_ordering operator<=>(const dictionary& a, const dictionary& b) {
  for (std::size_t i = 0; i < a.entries.size() && i < b.entries.size(); ++i) {
    if (const auto order = a.entries[i].first <=> b.entries[i].first; order != 0) return order;
    if (const auto order = a.entries[i].second <=> b.entries[i].second; order != 0) return order;
  }
  if (const auto order = a.entries.size() <=> b.entries.size(); order != 0) return order;
  return a.is_set <=> b.is_set;
}

bool operator==(const tagged& a, const tagged& b) {
  return a.tag == b.tag && a.items == b.items;
}
std::strong_ordering operator<=>(const tagged& a, const tagged& b) {
  if (const auto order = a.tag <=> b.tag; order != 0) return order;
  return compare_all(a.items, b.items);
}

bool operator==(const value& a, const value& b) {
  return a.held_ == b.held_;
}
std::strong_ordering operator<=>(const value& a, const value& b) {
  if (a.held_.index() != b.held_.index()) return a.held_.index() <=> b.held_.index();
  return std::visit(
      [&b]<class T>(const T& left) { return compare(left, std::get<T>(b.held_)); }, a.held_);
}

value::value(data d) {
  const auto hold = [this]<class T>(T& part) {
    if constexpr (std::is_trivially_copyable_v<T>) {
      held_ = part;
    } else {
      held_.emplace<shared<T>>(std::move(part));
    }
  };
  std::visit(hold, d);
}

value value::set_of(std::vector<value> items) {
  if (!std::is_sorted(items.begin(), items.end())) std::sort(items.begin(), items.end());
  items.erase(std::unique(items.begin(), items.end()), items.end());
  dictionary set;
  set.is_set = true;
  set.entries.reserve(items.size());
  for (value& v : items)
    set.entries.emplace_back(std::move(v), value{});
  return data{std::move(set)};
}

value value::map_of(std::vector<std::pair<value, value>> entries) {
  const auto by_key = [](const auto& a, const auto& b) {
    return a.first < b.first;
  };
  if (!std::is_sorted(entries.begin(), entries.end(), by_key))
    std::stable_sort(entries.begin(), entries.end(), by_key);
  // Removes duplicates in place: a copy would double the memory of a large map.
  std::size_t kept = 0;
  for (auto& entry : entries) {
    if (kept == 0 || entries[kept - 1].first != entry.first) ++kept;
    if (&entries[kept - 1] != &entry) entries[kept - 1] = std::move(entry);
  }
  entries.resize(kept);
  if (kept < entries.capacity() / 2) entries.shrink_to_fit();
  return data{dictionary{std::move(entries)}};
}

const value* value::find(const value& key) const {
  const auto* d = as<dictionary>();
  if (d == nullptr) return nullptr;
  const auto before = [](const auto& entry, const value& k) {
    return entry.first < k;
  };
  const auto i = std::lower_bound(d->entries.begin(), d->entries.end(), key, before);
  return i == d->entries.end() || i->first != key ? nullptr : &i->second;
}

std::uint64_t hash_of(const value& v) {
  std::uint64_t hash = 0x2545f4914f6cdd1dULL;
  const auto visit = [&hash](const auto* part) {
    if (part == nullptr) return false;
    hasher{hash}(*part);
    return true;
  };
  // Numbers are tried first, because most values are numbers.
  static_cast<void>(
      visit(v.as<std::int64_t>()) || visit(v.as<std::string>()) || visit(v.as<list>())
      || visit(v.as<dictionary>()) || visit(v.as<keyword>()) || visit(v.as<bool>())
      || visit(v.as<symbol>()) || visit(v.as<double>()) || visit(v.as<tagged>()));
  return hash;
}

}  // namespace atomix::checker
