// SPDX-License-Identifier: Apache-2.0
#include "actors/rules/member_notes.hpp"

#include "raft/storage/damage.hpp"
#include "raft/storage/files/text_file.hpp"
#include "raft/storage/log/reserve.hpp"

#include <absl/strings/str_cat.h>
#include <absl/strings/str_split.h>
#include <absl/strings/strip.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>
#include <vector>

namespace atomix::actors {
namespace {

constexpr absl::string_view value_line = "value ";
constexpr absl::string_view uuid_line = "uuid ";

}  // namespace

const char* member_notes::file_name_of(note which) {
  switch (which) {
    case note::renewed:
      return "renewed";
    case note::former_addresses:
      return "former-addresses";
    case note::duplicate:
      return "duplicate";
    case note::copy:
      return "copy";
    case note::reserve:
      return "reserve-member";
    case note::wrong_state:
      return "wrong-state";
    case note::cluster:
      return "cluster";
  }
  return "";
}

bool member_notes::is_note(const std::string& file_name) {
  using enum note;
  return std::ranges::any_of(
      std::array{renewed, former_addresses, duplicate, copy, reserve, wrong_state, cluster},
      [&](note which) { return file_name == file_name_of(which); });
}

std::string member_notes::owner_of(
    raft::file_system& files, const std::string& directory, note which) {
  const std::string path = absl::StrCat(directory, "/", file_name_of(which));
  const std::string text = raft::read_text(files, path).value_or(std::nullopt).value_or("");
  if (!raft::matches_checksum(text)) return {};
  return std::string{absl::StripPrefix(*absl::StrSplit(text, '\n').begin(), uuid_line)};
}

member_notes::member_notes(raft::file_system& files, std::string directory, std::string uuid)
    : files_(&files), directory_(std::move(directory)), uuid_(std::move(uuid)) {}

std::string member_notes::path_of(note which) const {
  return absl::StrCat(directory_, "/", file_name_of(which));
}

absl::StatusOr<note_values> member_notes::read(note which) const {
  const std::lock_guard lock{known_->mutex};
  auto values = read_file(which);
  if (values.ok()) known_->values[which] = *values;
  return values;
}

absl::Status member_notes::write(note which, const note_values& values) const {
  const std::lock_guard lock{known_->mutex};
  known_->values[which] = values;
  return write_file(which, values);
}

std::vector<std::string> member_notes::repair() const {
  const std::lock_guard lock{known_->mutex};
  std::vector<std::string> causes;
  for (const auto& [which, values] : known_->values) {
    const auto found = read_file(which);
    const bool is_damaged = raft::blames_file(found.status());
    const bool differs = found.value_or(values) != values;
    // An operator may delete the other notes, to let the member start.
    const bool is_lost = differs && (which == note::renewed || which == note::reserve);
    const bool is_stale = differs && which == note::cluster;
    if (!(is_damaged || is_lost || is_stale) || !write_file(which, values).ok()) continue;
    if (is_damaged) causes.push_back(raft::cause_of_damage(found.status()));
    if (is_lost) causes.push_back(path_of(which) + " is missing.");
  }
  return causes;
}

absl::StatusOr<note_values> member_notes::read_file(note which) const {
  const auto text = raft::read_text(*files_, path_of(which));
  if (!text.ok()) return text.status();
  note_values values;
  if (!text->has_value()) return values;
  if (!raft::matches_checksum(**text)) {
    if (which == note::wrong_state) return note_values{"see its log, as its disk was full"};
    return raft::damaged(path_of(which) + " is damaged: it does not match its own checksum.");
  }
  const std::vector<absl::string_view> lines = absl::StrSplit(**text, '\n');
  if (lines.front() != absl::StrCat(uuid_line, uuid_)) return values;
  for (absl::string_view line : lines)
    if (absl::ConsumePrefix(&line, value_line)) values.emplace(line);
  return values;
}

absl::Status member_notes::write_file(note which, const note_values& values) const {
  std::string body = absl::StrCat(uuid_line, uuid_, "\n");
  for (const std::string& value : values)
    absl::StrAppend(&body, value_line, value, "\n");
  const auto attempt = [&] {
    return raft::write_text(
        *files_, directory_, file_name_of(which), raft::with_checksum(body), true);
  };
  absl::Status written = attempt();
  if (which != note::wrong_state || !absl::IsResourceExhausted(written)) return written;
  // The member stops after this note, so it has no later chance. An empty file needs no room.
  if (raft::release_reserve(*files_, directory_) && attempt().ok()) return absl::OkStatus();
  const auto empty = files_->open(path_of(which), raft::open_mode::create);
  return empty.ok() ? files_->sync_directory(directory_) : written;
}

void member_notes::write_later(
    disk_worker& disk,
    note which,
    note_values values,
    std::function<void(const absl::Status&)> done) const {
  const auto result = std::make_shared<absl::Status>();
  disk.run(
      disk_lane::background,
      [notes = *this, which, values = std::move(values), result] {
        *result = notes.write(which, values);
      },
      [result, done = std::move(done)] { done(*result); });
}

}  // namespace atomix::actors
