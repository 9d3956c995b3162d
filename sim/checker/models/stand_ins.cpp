// SPDX-License-Identifier: Apache-2.0
#include "sim/checker/models/stand_ins.hpp"

#include "sim/checker/history/brief.hpp"
#include "sim/checker/history/cat.hpp"

#include <algorithm>
#include <iterator>

namespace atomix::checker {
namespace {

constexpr std::uint64_t first_place = 0x51ce'0b1a'0000'0000;
constexpr std::uint64_t first_session = 0x5e55'104e'0000'0000;
constexpr std::uint64_t countless = 1ULL << 32U;
// The gap between places. A machine may also use the number after a place, as an election does when
// two epochs begin at one entry.
constexpr std::uint64_t distance = 16;

}  // namespace

index_t stand_ins::next_place() {
  return index_t{first_place + ++places_given_ * distance};
}

session_id stand_ins::session(std::int64_t process) {
  return session_id{first_session + static_cast<std::uint64_t>(process) % countless};
}

bool stand_ins::is_place(std::uint64_t number) {
  return number - first_place < countless;
}

bool stand_ins::is_session(std::uint64_t number) {
  return number - first_session < countless;
}

bool stand_ins::equate(std::uint64_t own, std::uint64_t told) {
  if (told == 0) return false;  // 0 means "no place"
  if (is_session(own)) {
    const auto others = std::ranges::any_of(
        sessions_, [&](const auto& known) { return known.second == told && known.first != own; });
    return !others && sessions_.try_emplace(own, told).first->second == told;
  }
  const auto above = places_.lower_bound(own);
  if (above != places_.end() && above->first == own) return above->second == told;
  if (above != places_.end() && above->second <= told) return false;
  if (above != places_.begin() && std::prev(above)->second >= told) return false;
  places_.emplace_hint(above, own, told);
  return true;
}

std::optional<std::uint64_t> stand_ins::place_told_as(std::uint64_t told) const {
  const auto found =
      std::ranges::find_if(places_, [told](const auto& known) { return known.second == told; });
  return found == places_.end() ? std::nullopt : std::optional{found->first};
}

std::string stand_ins::name(std::uint64_t own) const {
  const told_by_own& all = is_session(own) ? sessions_ : places_;
  if (const auto found = all.find(own); found != all.end()) return std::to_string(found->second);
  return is_session(own) ? cat("process ", own - first_session) : "?";
}

// Forgets places that are not `live`, except for the neighbours that bound the number of a live
// one.
void stand_ins::keep(const std::vector<std::uint64_t>& live) {
  told_by_own kept;
  const auto keep_around = [&](told_by_own::const_iterator above, bool itself) {
    if (above != places_.end()) kept.insert(*above);
    if (!itself && above != places_.begin()) kept.insert(*std::prev(above));
  };
  for (const std::uint64_t own : live)
    keep_around(places_.lower_bound(own), places_.contains(own));
  keep_around(places_.end(), false);  // the highest one bounds all future places
  places_ = std::move(kept);
}

std::string stand_ins::text(const std::vector<std::uint64_t>& live) const {
  std::string all;
  for (const auto& [own, told] : places_) {
    const auto at = std::lower_bound(live.begin(), live.end(), own);
    const bool itself = at != live.end() && *at == own;
    append(all, itself ? " =" : " <", at - live.begin(), ":", told);
  }
  for (const auto& [own, told] : sessions_)
    append(all, " s", own - first_session, ":", told);
  return all;
}

namespace {

// Compares a recorded map with the entries of a Protobuf `map`. JSON has turned keys into keywords.
// NOLINTNEXTLINE(misc-no-recursion): the nesting of the reply bounds it.
bool shows_entries(const dictionary& told, const std::vector<value>& own, stand_ins& known) {
  std::map<std::string, const value*> left;
  for (const auto& [key, content] : told.entries)
    left.emplace(plain_text_of(key), &content);
  for (const value& entry : own) {
    const value* const key = entry.find(value::word("key"));
    const value* const content = entry.find(value::word("value"));
    if (key == nullptr || content == nullptr) return false;
    const auto same = left.extract(plain_text_of(*key));
    if (!same || !shows(*same.mapped(), *content, known)) return false;
  }
  return told.entries.size() == own.size();
}

}  // namespace

bool shows(const value& told, const value& own, stand_ins& known) {
  if (const auto* number = own.as<std::int64_t>()) {
    const auto stand_in = static_cast<std::uint64_t>(*number);
    if (!stand_ins::is_place(stand_in) && !stand_ins::is_session(stand_in)) return told == own;
    const auto* seen = told.as<std::int64_t>();
    return seen != nullptr && *seen > 0
           && known.equate(stand_in, static_cast<std::uint64_t>(*seen));
  }
  if (const auto* all = own.as<dictionary>(); all != nullptr && !all->is_set) {
    const auto* some = told.as<dictionary>();
    return some != nullptr && std::ranges::all_of(some->entries, [&](const auto& each) {
             const value* same = own.find(each.first);
             return same != nullptr && shows(each.second, *same, known);
           });
  }
  if (const auto* number = told.as<std::int64_t>()) return own == value{std::to_string(*number)};
  if (const auto* text = told.as<std::string>(); text != nullptr && own.is_word(*text))
    return true;  // JSON has no keywords
  const auto* items = own.items();
  const auto* const map = told.as<dictionary>();
  if (items != nullptr && map != nullptr && !map->is_set) return shows_entries(*map, *items, known);
  const auto* seen = told.items();
  if (items == nullptr || seen == nullptr) return told == own;
  return std::equal(
      seen->begin(),
      seen->end(),
      items->begin(),
      items->end(),
      [&](const value& a, const value& b) { return shows(a, b, known); });
}

value with_names(const value& own, const stand_ins& known) {
  if (const auto* number = own.as<std::int64_t>()) {
    const auto stand_in = static_cast<std::uint64_t>(*number);
    const bool named = stand_ins::is_place(stand_in) || stand_ins::is_session(stand_in);
    return named ? value{value::data{symbol{known.name(stand_in)}}} : own;
  }
  if (const auto* all = own.as<dictionary>()) {
    dictionary named = *all;
    for (auto& [key, content] : named.entries)
      content = with_names(content, known);
    return value::data{std::move(named)};
  }
  const auto* items = own.items();
  if (items == nullptr) return own;
  std::vector<value> named;
  for (const value& item : *items)
    named.push_back(with_names(item, known));
  return value::of(std::move(named));
}

}  // namespace atomix::checker
