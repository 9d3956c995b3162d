// SPDX-License-Identifier: Apache-2.0
#include "sim/service/damage/damage_trials.hpp"

#include "sim/service/counts/conditional_checks.hpp"
#include "sim/service/damage/log_damage.hpp"
#include "sim/service/damage/whole_files.hpp"

#include "raft/base/zeros.hpp"
#include "raft/storage/directory/identity.hpp"
#include "raft/storage/directory/restored_directory.hpp"
#include "raft/storage/files/text_file.hpp"
#include "raft/storage/log/record.hpp"
#include "raft/storage/log/segment.hpp"
#include "raft/storage/snapshots/snapshot_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::sim {
namespace {

class damage_trial {
 public:
  damage_trial(const drilled_directory& directory, raft::scanned_log log, prng rng)
      : directory_(directory),
        model_(directory.model),
        log_(std::move(log)),
        rng_(rng),
        copy_(directory.media.copy_of_media()),
        options_(directory.options),
        owner_(
            raft::read_identity(*copy_, data_directory)
                .value_or(std::nullopt)
                .value_or(raft::identity{})) {}

  std::string run() {
    if (owner_.format < oldest_format_for_log())
      return "older programs would accept a directory that they cannot read";
    switch (rng_.below(12)) {
      case 0:
        return start_as_another_member();
      case 1:
        return rng_.chance(1, 2) ? write_newer_text() : write_foreign_header();
      case 2:
        return rng_.chance(1, 2) ? write_foreign_record() : restore_over_it();
      case 3:
        return damage_while_open();
      case 4:
        return rng_.chance(1, 2) ? remove_all_snapshots() : erase_last_segment();
      default:
        return damage_file();
    }
  }

 private:
  [[nodiscard]] unsigned oldest_format_for_log() const {
    if (!log_.index.start().is_none()) return raft::format_with_cuts;
    const auto& entries = log_.recovered.entries;
    const bool names_members = std::ranges::any_of(
        entries, [](const raft::entry& e) { return e.kind == raft::entry_kind::configuration; });
    return names_members ? raft::format_with_members : 1;
  }
  [[nodiscard]] bool uses_members_file() const {
    return owner_.format == 1 && log_.recovered.start.id.index.is_none();
  }

  std::string expect_refusal(absl::StatusCode code, const std::string& what) {
    raft::opened_log found;
    const absl::Status opened = raft::log::open(*copy_, options_, found).status();
    if (opened.code() == code) return {};
    return absl::StrCat("a start with ", what, " ends with ", opened.ToString());
  }

  std::string start_as_another_member() {
    const std::uint64_t which = rng_.below(uses_members_file() ? 3 : 2);
    std::string& name = which == 0   ? options_.cluster
                        : which == 1 ? options_.node
                                     : options_.members.back();
    name = "other";
    return expect_refusal(absl::StatusCode::kFailedPrecondition, "another name in its options");
  }

  std::string write_newer_text() {
    const bool of_members = uses_members_file() && rng_.chance(1, 2);
    const std::string name = of_members ? "members" : "identity";
    const char* const text =
        of_members ? "atomix members, format 9\n" : "atomix data directory, format 9\n";
    write_data_file(*copy_, name, raft::with_checksum(text));
    return expect_refusal(absl::StatusCode::kFailedPrecondition, "a newer format of " + name);
  }

  std::string write_foreign_header() {
    const std::string name = raft::segment_name(log_.current);
    std::string bytes = read_data_file(*copy_, name);
    auto header = raft::decode_segment_header(bytes);
    if (!header) return {};
    const std::uint64_t which = rng_.below(log_.current > owner_.first ? 6 : 3);
    if (which == 0) ++header->version;
    if (which == 1) header->uuid.back() = 'f';
    if (which == 2) ++header->sequence;
    if (which == 3) header->state.vote = node_id{9};
    // If the log restarts here after a snapshot, a near index may continue its discarded entries.
    const bool may_restart = header->first_index.previous() <= model_.newest_snapshot().id.index;
    const index_t next = std::max(header->first_index, model_.last().index.next());
    if (which == 4) header->first_index = index_t{next.value() + (may_restart ? 1'000'000 : 1)};
    if (which == 4) count_case(conditional::forged_index, may_restart);
    if (which == 5) ++header->first_batch;
    std::string encoded;
    raft::encode_segment_header(encoded, *header);
    write_data_file(*copy_, name, bytes.replace(0, encoded.size(), encoded));
    return expect_refusal(
        which == 0 ? absl::StatusCode::kFailedPrecondition : absl::StatusCode::kDataLoss,
        "the header of another segment in " + name);
  }

  std::string write_foreign_record() {
    if (log_.position == 0) return {};
    const bool is_newer = rng_.chance(1, 2);
    raft::record_header header;
    header.last_of_batch = true;
    header.batch = log_.next_batch;
    header.index_or_vote = log_.index.last().value() + (is_newer ? 1 : 2);
    // NOLINTNEXTLINE(clang-analyzer-optin.core.EnumCastOutOfRange): a type of a later release
    if (is_newer) header.type = raft::record_type{3};
    const std::string name = raft::segment_name(log_.current);
    std::string bytes = read_data_file(*copy_, name).substr(0, log_.position);
    const std::uint32_t salt = raft::segment_salt(owner_.uuid, log_.current);
    raft::encode_record(bytes, header, {}, salt, log_.position);
    write_data_file(*copy_, name, bytes);
    if (is_newer) return expect_refusal(absl::StatusCode::kFailedPrecondition, "a newer record");
    return expect_refusal(absl::StatusCode::kDataLoss, "a gap between two entries");
  }

  std::string restore_over_it() {
    const std::vector<std::string> before = data_files(*copy_);
    const absl::Status done =
        raft::restore_directory(*copy_, options_, index_t{1}, [] { return absl::OkStatus(); });
    if (absl::IsAlreadyExists(done) && data_files(*copy_) == before) return {};
    return "a restore changes the directory of a member";
  }

  std::string damage_while_open() {
    if (log_.recovered.entries.empty()) return {};
    raft::opened_log found;
    const auto opened = raft::log::open(*copy_, options_, found);
    if (!opened.ok()) return "it does not start: " + opened.status().ToString();
    const raft::entry& hit = log_.recovered.entries[rng_.below(log_.recovered.entries.size())];
    const raft::entry_location& place = log_.index.at(hit.id.index);
    const std::string path = data_path(raft::segment_name(place.sequence));
    const std::uint64_t at = place.offset + rng_.below(raft::record_bytes(hit.data.size()));
    const char byte = copy_->media_of(path, at, 1).front();
    copy_->overwrite(path, at, std::string(1, static_cast<char>(byte ^ 1)));
    if (absl::IsDataLoss((*opened)->read(hit.id.index, 1).status())) return {};
    return absl::StrCat("a read does not notice a flipped bit in entry ", hit.id.index.value());
  }

  std::string remove_all_snapshots() {
    if (log_.index.start().is_none()) return {};
    for (const index_t index : raft::snapshots_among(data_files(*copy_)))
      copy_->remove(data_path(raft::snapshot_name(index))).IgnoreError();
    return expect_refusal(absl::StatusCode::kDataLoss, "a log that was cut, and no snapshot,");
  }

  /// Erases the last segment, if the existence of a later one proves that it had records.
  std::string erase_last_segment() {
    if (log_.last_file == log_.current) return {};
    const std::string name = raft::segment_name(log_.current);
    write_data_file(*copy_, name, std::string(raft::segment_header_bytes, '\0'));
    return expect_refusal(absl::StatusCode::kDataLoss, "only zeros in " + name);
  }

  std::string damage_file() {
    const std::vector<std::string> names = data_files(*copy_);
    const std::string& name = names[rng_.below(names.size())];
    const bool is_snapshot = !raft::snapshots_among({name}).empty();
    const bool is_newest = name == raft::snapshot_name(model_.newest_snapshot().id.index);
    // No record shows yet that the log has restarted after this snapshot, so damage would go
    // unnoticed.
    if (is_newest && log_.is_outdated) return {};
    const bool has_last_batch = log_.last_batch && raft::sequence_of(name) == log_.current;
    const std::string how = has_last_batch ? damage_last_segment(name) : damage_anywhere(name);
    if (how.empty()) return {};
    raft::opened_log found;
    const absl::Status opened = raft::log::open(*copy_, options_, found).status();
    const bool must_start = is_snapshot && (!is_newest || model_.has_fallback());
    if (absl::IsDataLoss(opened) && !must_start) return {};
    const auto& snapshot = is_newest ? model_.older_snapshot() : model_.newest_snapshot();
    const std::string problem = opened.ok() ? model_.difference(found.recovered, snapshot)
                                            : "it does not start: " + opened.ToString();
    return problem.empty() ? "" : absl::StrCat("with ", how, " of ", name, " ", problem);
  }

  // These two return a description of the damage; empty if the file is unchanged.

  /// Damage of the last batch looks like a torn write. Format 1 does not count its segments.
  std::string damage_last_segment(const std::string& name) {
    if (owner_.format > 1 && rng_.chance(1, 4)) return remove(name);
    const std::uint64_t end = log_.last_batch.value_or(raft::byte_range{}).begin;
    std::string bytes = read_data_file(*copy_, name);
    if (end == 0) return {};
    const std::string how = alter_bytes(bytes, end, rng_);
    return replace(name, bytes, how);
  }

  std::string damage_anywhere(const std::string& name) {
    std::string bytes = read_data_file(*copy_, name);
    const std::size_t used = size_without_zeros(bytes);
    const std::uint64_t kind = rng_.below(6);
    if (kind == 0 || used == 0) return remove(name);
    if (kind == 1) return replace(name, bytes.substr(0, rng_.below(used)), "the loss of the end");
    if (kind == 2) {
      const std::string old = read_data_file(*directory_.earlier_image.copy_of_media(), name);
      return replace(name, old, "an earlier version");
    }
    const std::string how = alter_bytes(bytes, used, rng_);
    return replace(name, bytes, how);
  }

  std::string remove(const std::string& name) {
    copy_->remove(data_path(name)).IgnoreError();
    return "the removal";
  }

  std::string replace(const std::string& name, const std::string& bytes, const std::string& how) {
    if (bytes == read_data_file(*copy_, name)) return {};
    write_data_file(*copy_, name, bytes);
    return how;
  }

  const drilled_directory& directory_;
  const storage_model& model_;
  const raft::scanned_log log_;  // the log as it was before the damage
  prng rng_;
  std::unique_ptr<disk> copy_;
  raft::log_options options_;
  const raft::identity owner_;
};

}  // namespace

std::string try_damage(const drilled_directory& directory, prng rng) {
  auto log = recover_copy(directory.media);
  if (!log.ok()) return "it cannot be read: " + log.status().ToString();
  const storage_model& model = directory.model;
  const std::string difference = model.difference(log->recovered, model.newest_snapshot());
  if (!difference.empty()) return "without its unsynced writes " + difference;
  return damage_trial{directory, *std::move(log), rng}.run();
}

}  // namespace atomix::sim
