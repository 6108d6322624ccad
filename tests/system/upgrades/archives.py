"""Writes the archives of the recorders."""
import pathlib
import tarfile


def pack(paths: dict[str, pathlib.Path], to: pathlib.Path) -> None:
    """`paths` is by name in the archive. Keeps the modification times, which are part of the formats, but not the owners."""
    def without_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid = member.gid = 0
        member.uname = member.gname = ''
        return member
    with tarfile.open(to, 'w:xz', format=tarfile.PAX_FORMAT, preset=9) as archive:
        for name, path in sorted(paths.items()):
            archive.add(path, name, filter=without_owner)
    print(f'{to.name}: {to.stat().st_size} bytes')
