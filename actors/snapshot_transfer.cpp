// SPDX-License-Identifier: Apache-2.0
#include "actors/snapshot_transfer.hpp"

#include "actors/snapshot_keeper.hpp"

#include "net/wire.pb.h"

#include "raft/base/fault_point.hpp"
#include "raft/base/probe.hpp"
#include "raft/storage/snapshot_file.hpp"
#include "raft/storage/text_file.hpp"

#include <absl/strings/str_cat.h>

#include <algorithm>
#include <utility>

namespace atomix::actors {
namespace {

constexpr std::uint64_t sync_distance = 1U << 20U;
// Appends and their acknowledgements wait behind a part on the same connection.
constexpr std::size_t member_part_bytes_max = 256U << 10U;
constexpr std::size_t waiting_max = 100;  // clients

template <class Message>
std::string frame_of(net::frame_type type, const Message& message) {
  std::string frame;
  net::append_frame(frame, type, message.SerializeAsString());
  return frame;
}

// --- Who fetches

void ask(snapshots_self self) {
  const auto& t = *self->state.coming;
  wire::SnapshotRequest request;
  request.set_index(t.index.value());
  request.set_offset(t.offset);
  request.set_at_least(t.at_least.value());
  self->send(
      self->state.others.peers,
      snapshot_frames{t.from, frame_of(net::frame_type::snapshot_request, request)});
}

absl::Status store(
    raft::file_system& files,
    transferred_file& to,
    std::uint64_t offset,
    std::string_view data,
    bool durable) {
  if (offset == 0) {
    to.data.reset();
    if (auto s = files.remove(to.path); !s.ok() && !absl::IsNotFound(s)) return s;
    auto opened = files.open(to.path, raft::open_mode::create);
    if (!opened.ok()) return opened.status();
    to.data = *std::move(opened);
  }
  if (auto s = to.data->write(offset, data); !s.ok()) return s;
  to.unsynced += data.size();
  // What waits for the disk meanwhile does not wait for long.
  if (to.unsynced < sync_distance || !durable) return absl::OkStatus();
  to.unsynced = 0;
  return to.data->sync();
}

// On a full disk the log needs the room.
void discard(raft::file_system& files, transferred_file& draft) {
  draft.data.reset();
  files.remove(draft.path).IgnoreError();
}

void on_part(snapshots_self self, node_id from, const wire::SnapshotPart& part) {
  auto& s = self->state;
  if (!s.coming || s.coming->from != from || s.coming->is_storing) return;
  auto& t = *s.coming;
  if (part.index() == 0) {
    t.has_moved = part.is_coming();
    // Another member may have one; who needs it is told again where it is.
    if (!part.is_coming()) s.coming.reset();
    return;
  }
  if (part.index() != t.index.value() && part.offset() == 0) {
    t.index = index_t{part.index()};
    t.offset = 0;
    t.file->size = part.size();
  }
  const bool is_next = part.index() == t.index.value() && part.offset() == t.offset;
  const std::uint64_t room = t.file->size - t.offset;
  if (!is_next || part.data().empty() || part.data().size() > room) return;
  t.is_storing = true;
  const auto done = std::make_shared<part_stored>();
  done->transfer = t.number;
  s.outside.disk->run(
      disk_lane::snapshots,
      [done,
       files = s.outside.files,
       file = t.file,
       offset = t.offset,
       data = part.data(),
       durable = s.parts.durable] {
        done->result = store(*files, *file, offset, data, durable);
        if (!done->result.ok()) discard(*files, *file);
      },
      [done, me = snapshots_actor{self}] { caf::anon_send(me, std::move(*done)); });
  t.offset += part.data().size();
}

/// From a draft to a snapshot; returns its size.
absl::StatusOr<std::uint64_t> place_fetched(
    raft::file_system& files,
    const snapshot_keeper_parts& parts,
    transferred_file& from,
    bool is_needed,
    snapshot_fetched& done) {
  if (auto s = parts.durable ? from.data->sync() : absl::OkStatus(); !s.ok()) return s;
  from.data.reset();
  const auto facts = raft::check_snapshot(files, from.path);
  if (!facts.ok()) return facts.status();
  fault_point("snapshot.before_rename_fetched");
  done.last = facts->start.id;
  const std::string path = absl::StrCat(parts.directory, "/", raft::snapshot_name(done.last.index));
  if (auto s = raft::put_in_place(files, parts.directory, from.path, path, parts.durable); !s.ok())
    return s;
  if (!is_needed) return facts->bytes;
  auto reader = raft::snapshot_reader::open(files, path);
  if (!reader.ok()) return reader.status();
  done.state = *std::move(reader);
  return facts->bytes;
}

void finish(snapshots_self self) {
  auto& s = self->state;
  auto& t = *s.coming;
  t.is_storing = true;
  const auto done = std::make_shared<snapshot_fetched>();
  done->transfer = t.number;
  s.outside.disk->run(
      disk_lane::snapshots,
      [done, files = s.outside.files, parts = s.parts, file = t.file, is_needed = t.is_needed] {
        done->bytes = place_fetched(*files, parts, *file, is_needed, *done);
        if (!done->bytes.ok()) discard(*files, *file);
      },
      [done, me = snapshots_actor{self}] { caf::anon_send(me, std::move(*done)); });
}

// --- Who has one

absl::StatusOr<std::string> read_part(
    raft::file_system& files, transferred_file& from, std::uint64_t offset, std::size_t bytes) {
  if (from.data == nullptr) {
    auto opened = files.open(from.path, raft::open_mode::existing);
    if (!opened.ok()) return opened.status();
    auto size = (*opened)->size();
    if (!size.ok()) return size.status();
    from.size = *size;
    from.data = *std::move(opened);
  }
  return from.data->read(offset, bytes);
}

std::string frame_for(const snapshot_asker& asker, wire::SnapshotPart part) {
  if (asker.client.is_none()) return frame_of(net::frame_type::snapshot_part, part);
  wire::ResponseBatch batch;
  *batch.add_responses()->mutable_snapshot() = std::move(part);
  return frame_of(net::frame_type::responses, batch);
}

void answer(snapshots_self self, const snapshot_asker& asker, const wire::SnapshotPart& part) {
  self->send(snapshots_actor{self}, part_read{asker, frame_for(asker, part)});
}

// Clients wait for it; members ask again.
void promise_one(snapshots_self self, const part_wanted& what) {
  auto& s = self->state;
  if (!what.by.client.is_none() && s.waiting.size() >= waiting_max) {
    wire::SnapshotPart none;
    none.set_error("too many clients wait for a snapshot: try again later");
    return answer(self, what.by, none);
  }
  if (!s.is_taking) take_snapshot(self, what.at_least);
  if (!what.by.client.is_none()) return s.waiting.push_back(what);
  wire::SnapshotPart later;
  later.set_is_coming(true);
  answer(self, what.by, later);
}

template <class Message>
std::optional<Message> parsed(const net::frame& f) {
  Message message;
  const auto bytes = f.payload.view();
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()))) return std::nullopt;
  return message;
}

part_wanted wanted_by(node_id member, const wire::SnapshotRequest& r) {
  return {{member, {}}, index_t{r.index()}, r.offset(), index_t{r.at_least()}};
}

}  // namespace

void send_part(snapshots_self self, const part_wanted& what) {
  auto& s = self->state;
  const raft::entry_id newest = s.parts.newest;
  const auto begun = s.going.find(what.by.member);
  const bool goes_on = begun != s.going.end() && what.snapshot == begun->second.last.index;
  if (!goes_on && (newest.index.is_none() || newest.index < what.at_least))
    return promise_one(self, what);
  auto& delivery = s.going[what.by.member];
  if (!goes_on) {
    // An open file stays readable when its name is gone.
    delivery = {newest, std::make_shared<transferred_file>(), 0};
    delivery.file->path = absl::StrCat(s.parts.directory, "/", raft::snapshot_name(newest.index));
  }
  const std::uint64_t offset = goes_on ? what.offset : 0;
  const std::size_t bytes = what.by.client.is_none()
                                ? std::min(s.parts.part_bytes, member_part_bytes_max)
                                : s.parts.part_bytes;
  const auto done = std::make_shared<part_read>();
  done->asked_by = what.by;
  s.outside.disk->run(
      disk_lane::background,
      [done,
       files = s.outside.files,
       file = delivery.file,
       index = delivery.last.index,
       offset,
       bytes] {
        wire::SnapshotPart part;
        auto data = read_part(*files, *file, offset, bytes);
        if (data.ok()) {
          part.set_index(index.value());
          part.set_offset(offset);
          part.set_size(file->size);
          part.set_data(*std::move(data));
        } else {
          part.set_error(std::string(data.status().message()));
        }
        done->frame = frame_for(done->asked_by, std::move(part));
      },
      [done, me = snapshots_actor{self}] { caf::anon_send(me, std::move(*done)); });
}

void answer_waiting(snapshots_self self, const std::string& error) {
  wire::SnapshotPart none;
  none.set_error(error);
  for (const part_wanted& what : std::exchange(self->state.waiting, {})) {
    if (error.empty()) {
      send_part(self, what);
    } else {
      answer(self, what.by, none);
    }
  }
}

void fetch_snapshot(snapshots_self self, node_id from, index_t at_least, bool is_needed) {
  auto& s = self->state;
  const bool is_coming = s.coming && s.coming->from == from && s.coming->is_needed >= is_needed;
  if (is_coming || (s.coming && s.coming->is_storing)) {
    const bool has_moved = std::exchange(s.coming->has_moved, false);
    // Its request, or the answer, was lost.
    if (!has_moved && !s.coming->is_storing) ask(self);
    return;
  }
  snapshot_transfer next;
  next.number = ++s.transfers;
  next.from = from;
  next.at_least = at_least;
  next.is_needed = is_needed;
  next.file = std::make_shared<transferred_file>();
  next.file->path = absl::StrCat(s.parts.directory, "/fetched.snapshot.new");
  s.coming = std::move(next);
  ask(self);
}

void hear_of_snapshots(snapshots_self self, const snapshot_said& in) {
  if (in.said.type == net::frame_type::snapshot_request) {
    if (const auto request = parsed<wire::SnapshotRequest>(in.said))
      send_part(self, wanted_by(in.from, *request));
  } else if (const auto part = parsed<wire::SnapshotPart>(in.said)) {
    on_part(self, in.from, *part);
  }
}

void note_stored(snapshots_self self, const part_stored& done) {
  auto& s = self->state;
  if (!s.coming || s.coming->number != done.transfer) return;
  s.coming->is_storing = false;
  s.coming->has_moved = true;
  if (!done.result.ok()) {
    complain(self, done.result);
    s.coming.reset();
  } else if (s.coming->offset == s.coming->file->size) {
    finish(self);
  } else {
    ask(self);
  }
}

void note_fetched(snapshots_self self, snapshot_fetched& done) {
  auto& s = self->state;
  if (s.coming && s.coming->number == done.transfer) s.coming.reset();
  if (!done.bytes.ok()) return complain(self, done.bytes.status());
  sometimes(probe::snapshot_fetched);
  take_in(self, done.last, *done.bytes, std::move(done.state));
}

}  // namespace atomix::actors
