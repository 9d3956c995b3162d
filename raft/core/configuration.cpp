// SPDX-License-Identifier: Apache-2.0
#include "raft/core/configuration.hpp"

#include <cstdint>
#include <optional>
#include <set>

namespace atomix::raft {
namespace {

constexpr char who_counts = 1;
constexpr char all_facts = 2;
constexpr const char* restored_at_name = "restored at";
constexpr const char* founded_at_name = "founded at";
constexpr std::string_view source_prefix = "restored from ";
constexpr const char* offer_prefix = "offer ";

std::string name_of_successor(node_id learner) {
  return "successor " + std::to_string(learner.value());
}

std::string name_of_spare(node_id learner) {
  return "spare " + std::to_string(learner.value());
}

std::string prefix_of_offers(node_id member) {
  return offer_prefix + std::to_string(member.value()) + " ";
}

std::map<std::string, std::uint64_t> named_numbers_of(const configuration& c) {
  auto numbers = c.limits;
  if (!c.restored_at.is_none()) numbers[restored_at_name] = c.restored_at.value();
  if (!c.founded_at.is_none()) numbers[founded_at_name] = c.founded_at.value();
  if (!c.restored_from.empty())
    numbers[std::string{source_prefix} + c.restored_from] = c.restored_at.value();
  for (const auto& [learner, voter] : c.successors)
    numbers[name_of_successor(learner)] = voter.value();
  for (const auto& [learner, kind] : c.spares)
    numbers[name_of_spare(learner)] = static_cast<std::uint64_t>(kind);
  for (const auto& [member, facts] : c.members) {
    for (const std::string& feature : facts.offers)
      numbers[prefix_of_offers(member) + feature] = 1;
  }
  return numbers;
}

/// Moves the members' offers out of the limits. An older leader keeps those of a member that it
/// removes.
void take_offers(configuration& c) {
  auto i = c.limits.lower_bound(offer_prefix);
  for (; i != c.limits.end() && i->first.starts_with(offer_prefix); i = c.limits.erase(i)) {
    for (auto& [member, facts] : c.members) {
      const std::string prefix = prefix_of_offers(member);
      if (i->first.starts_with(prefix)) facts.offers.insert(i->first.substr(prefix.size()));
    }
  }
}

/// Moves the source of a restore out of the limits. A restore by an older version keeps the source
/// of the previous one, which its index reveals.
void take_source(configuration& c) {
  auto i = c.limits.lower_bound(std::string{source_prefix});
  for (; i != c.limits.end() && i->first.starts_with(source_prefix); i = c.limits.erase(i))
    if (i->second == c.restored_at.value()) c.restored_from = i->first.substr(source_prefix.size());
}

/// Removes the named number from the limits and returns it; 0 if it is not there.
std::uint64_t take_number(configuration& c, const std::string& name) {
  const auto found = c.limits.extract(name);
  return found.empty() ? 0 : found.mapped();
}

void put(std::string& out, std::uint64_t value) {
  while (value >= 0x80) {
    out.push_back(static_cast<char>((value & 0x7fU) | 0x80U));
    value >>= 7U;
  }
  out.push_back(static_cast<char>(value));
}

void put(std::string& out, const std::string& text) {
  put(out, text.size());
  out += text;
}

void put(std::string& out, const std::set<node_id>& nodes) {
  put(out, nodes.size());
  for (const node_id node : nodes)
    put(out, node.value());
}

void put_facts(std::string& out, const configuration& c) {
  for (const node_id node : members_of(c)) {
    const auto known = c.members.find(node);
    const member_facts facts = known == c.members.end() ? member_facts{} : known->second;
    put(out, facts.uuid);
    put(out, facts.name);
    put(out, facts.address);
  }
  put(out, c.features.size());
  for (const std::string& feature : c.features)
    put(out, feature);
  const auto numbers = named_numbers_of(c);
  put(out, numbers.size());
  for (const auto& [name, value] : numbers) {
    put(out, name);
    put(out, value);
  }
}

/// Reads the fields of a configuration in order. After the first error nothing more is read.
class reader {
 public:
  explicit reader(std::string_view bytes) : rest_(bytes) {}

  [[nodiscard]] bool is_done() const { return ok_ && rest_.empty(); }

  std::uint64_t number() {
    std::uint64_t value = 0;
    for (unsigned shift = 0; ok_ && shift < 64 && !rest_.empty(); shift += 7) {
      const auto byte = static_cast<unsigned char>(rest_.front());
      rest_.remove_prefix(1);
      if (shift == 63 && byte > 1) break;
      value |= static_cast<std::uint64_t>(byte & 0x7fU) << shift;
      if (byte < 0x80) return value;
    }
    ok_ = false;
    return 0;
  }

  /// Reads the count of a list. Each item takes at least one byte, which bounds the count.
  std::uint64_t count() {
    const std::uint64_t value = number();
    ok_ = ok_ && value <= rest_.size();
    return ok_ ? value : 0;
  }

  std::string text() {
    const std::uint64_t size = count();
    std::string found{rest_.substr(0, size)};
    rest_.remove_prefix(size);
    return found;
  }

  /// Reads a set, which must be in ascending order, so that equal configurations have equal bytes.
  template <class Item, class Read>
  std::set<Item> ascending(Read read) {
    std::set<Item> found;
    for (std::uint64_t left = count(); ok_ && left > 0; --left) {
      Item next = read();
      ok_ = ok_ && Item{} < next && (found.empty() || *found.rbegin() < next);
      found.insert(found.end(), std::move(next));
    }
    return found;
  }

  std::set<node_id> nodes() {
    return ascending<node_id>([this] { return node_id{number()}; });
  }
  std::set<std::string> texts() {
    return ascending<std::string>([this] { return text(); });
  }

  std::map<std::string, std::uint64_t> named_numbers() {
    std::map<std::string, std::uint64_t> found;
    for (std::uint64_t left = count(); ok_ && left > 0; --left) {
      std::string name = text();
      ok_ = ok_ && (found.empty() || found.rbegin()->first < name);
      const std::uint64_t value = number();
      found.emplace_hint(found.end(), std::move(name), value);
    }
    return found;
  }

  void facts_into(configuration& c) {
    c.cluster = text();
    ok_ = ok_ && !c.cluster.empty();
    for (const node_id node : members_of(c)) {
      member_facts& facts = c.members[node];
      facts.uuid = text();
      facts.name = text();
      facts.address = text();
    }
    c.features = texts();
    c.limits = named_numbers();
    c.restored_at = index_t{take_number(c, restored_at_name)};
    c.founded_at = index_t{take_number(c, founded_at_name)};
    take_source(c);
    take_offers(c);
    for (const node_id learner : c.learners) {
      const node_id voter{take_number(c, name_of_successor(learner))};
      if (!voter.is_none()) c.successors[learner] = voter;
      const std::uint64_t kind = take_number(c, name_of_spare(learner));
      if (kind != 0) c.spares[learner] = member_kind_from(kind);
    }
  }

 private:
  std::string_view rest_;
  bool ok_ = true;
};

}  // namespace

std::string encode(const configuration& c) {
  std::string out(1, c.cluster.empty() ? who_counts : all_facts);
  put(out, c.voters);
  put(out, c.outgoing);
  put(out, c.learners);
  if (c.cluster.empty()) return out;
  put(out, c.cluster);
  put_facts(out, c);
  return out;
}

absl::StatusOr<configuration> decode_configuration(std::string_view bytes) {
  const char version = bytes.empty() ? '\0' : bytes.front();
  if (version == who_counts || version == all_facts) {
    configuration c;
    reader in{bytes.substr(1)};
    c.voters = in.nodes();
    c.outgoing = in.nodes();
    c.learners = in.nodes();
    if (version == all_facts) in.facts_into(c);
    if (in.is_done()) return c;
  }
  return absl::DataLossError("An entry of the log does not hold a configuration.");
}

void make_spare(configuration& c, node_id member, member_kind kind) {
  c.voters.erase(member);
  c.learners.insert(member);
  c.spares[member] = kind;
}

std::set<node_id> members_of(const configuration& c) {
  std::set<node_id> all = c.voters;
  all.insert(c.outgoing.begin(), c.outgoing.end());
  all.insert(c.learners.begin(), c.learners.end());
  return all;
}

}  // namespace atomix::raft
