// Sumdbcheck checks the evidence of "replicated-log audit" with the library of Go's checksum database.
// It exits with 1, and prints the cause, if the library rejects its input.
//
//	sumdbcheck tree        VERIFIER DIRECTORY
//	sumdbcheck receipt     VERIFIER RECEIPT
//	sumdbcheck consistency VERIFIER OLD-CHECKPOINT NEW-CHECKPOINT [HASH...]
//	sumdbcheck sign        VERIFIER CHECKPOINT PRIVATE-KEY-FILE
package main

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

const tileHeight = 8

func main() {
	log.SetFlags(0)
	verifier, files := must(note.NewVerifier(os.Args[2])), os.Args[3:]
	switch os.Args[1] {
	case "tree":
		checkTiles(verifier, files[0])
	case "receipt":
		checkReceipt(verifier, read(files[0]))
	case "consistency":
		older, newer := open(verifier, read(files[0])), open(verifier, read(files[1]))
		check(tlog.CheckTree(hashes(files[2:]), newer.N, newer.Hash, older.N, older.Hash))
	case "sign":
		signer := must(note.NewSigner(strings.TrimSpace(read(files[1]))))
		text := must(note.Open([]byte(read(files[0])), note.VerifierList(verifier))).Text
		fmt.Printf("%s", must(note.Sign(&note.Note{Text: text}, signer)))
	default:
		log.Fatal("unknown command")
	}
}

// open checks the signature of a checkpoint. The library's own parser expects another origin.
func open(verifier note.Verifier, checkpoint string) tlog.Tree {
	lines := strings.Split(must(note.Open([]byte(checkpoint), note.VerifierList(verifier))).Text, "\n")
	if lines[0] != verifier.Name() {
		log.Fatal("wrong origin")
	}
	return tlog.Tree{N: must(strconv.ParseInt(lines[1], 10, 64)), Hash: must(tlog.ParseHash(lines[2]))}
}

// checkTiles builds the tree anew from the leaves, compares its root and each tile, and prints its size.
func checkTiles(verifier note.Verifier, directory string) {
	tree := open(verifier, read(filepath.Join(directory, "checkpoint")))
	var stored []tlog.Hash
	reader := tlog.HashReaderFunc(func(indexes []int64) (found []tlog.Hash, _ error) {
		for _, index := range indexes {
			found = append(found, stored[index])
		}
		return found, nil
	})
	var size int64
	for _, bundle := range tiles(0, tree.N) {
		bundle.L = -1
		for rest := readTile(directory, bundle); len(rest) > 0; size++ {
			end := 2 + int(binary.BigEndian.Uint16(rest))
			stored = append(stored, must(tlog.StoredHashes(size, rest[2:end], reader))...)
			rest = rest[end:]
		}
	}
	if size != tree.N || must(tlog.TreeHash(size, reader)) != tree.Hash {
		log.Fatal("the leaves have another root")
	}
	for level := 0; size>>(level*tileHeight) > 0; level++ {
		for _, tile := range tiles(level, size) {
			if !bytes.Equal(readTile(directory, tile), must(tlog.ReadTileData(tile, reader))) {
				log.Fatal("wrong hashes in ", tile.Path())
			}
		}
	}
	fmt.Println(size)
}

func tiles(level int, size int64) (all []tlog.Tile) {
	for left := size >> (level * tileHeight); left > 0; left -= 1 << tileHeight {
		tile := tlog.Tile{H: tileHeight, L: level, N: int64(len(all)), W: 1 << tileHeight}
		if left < int64(tile.W) {
			tile.W = int(left)
		}
		all = append(all, tile)
	}
	return all
}

// readTile translates the library's path: that of C2SP has no height, and another name for the leaves.
func readTile(directory string, tile tlog.Tile) []byte {
	path := strings.NewReplacer("tile/8/data/", "tile/entries/", "tile/8/", "tile/").Replace(tile.Path())
	return []byte(read(filepath.Join(directory, path)))
}

// checkReceipt prints the leaf that the receipt proves.
func checkReceipt(verifier note.Verifier, receipt string) {
	head, checkpoint, _ := strings.Cut(receipt, "\n\n")
	lines := strings.Split(head, "\n")
	if lines[0] != "c2sp.org/tlog-proof@v1" {
		log.Fatal("not a receipt")
	}
	leaf := must(base64.StdEncoding.DecodeString(value(lines[1], "extra")))
	index := must(strconv.ParseInt(value(lines[2], "index"), 10, 64))
	tree := open(verifier, checkpoint)
	check(tlog.CheckRecord(hashes(lines[3:]), tree.N, tree.Hash, index, tlog.RecordHash(leaf)))
	fmt.Printf("%s", leaf)
}

func value(line, expected string) string {
	name, rest, _ := strings.Cut(line, " ")
	if name != expected {
		log.Fatal("no line ", expected)
	}
	return rest
}

func hashes(texts []string) (all []tlog.Hash) {
	for _, text := range texts {
		all = append(all, must(tlog.ParseHash(text)))
	}
	return all
}

func read(file string) string {
	return string(must(os.ReadFile(file)))
}

func must[T any](result T, err error) T {
	check(err)
	return result
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
