package beacon

import (
	"context"

	"mirrornet/pkg/origin/ensembl"
)

const apiVersion = "v2.0.0"

// identity names Ensembl's beacon for an assembly. A mirror reports the beacon whose data it serves.
type identity struct{ id, website, api string }

func identityOf(assembly string) identity {
	if assembly == "GRCh37" {
		return identity{"org.ensembl.rest.grch37", "https://grch37.ensembl.org", "https://grch37.rest.ensembl.org"}
	}
	return identity{"org.ensembl.rest", "https://www.ensembl.org", "https://rest.ensembl.org"}
}

type beaconMeta struct {
	BeaconID   string         `json:"beaconId"`
	APIVersion string         `json:"apiVersion"`
	Created    *string        `json:"createDateTime"`
	Updated    *string        `json:"updateDateTime"`
	TestMode   bool           `json:"testMode"`
	Schemas    []beaconSchema `json:"returnedSchemas"`
}

type beaconSchema struct {
	EntityType string `json:"entityType"`
	Schema     string `json:"schema"`
}

func newMeta(assembly, entity string) beaconMeta {
	return beaconMeta{BeaconID: identityOf(assembly).id, APIVersion: apiVersion,
		Schemas: []beaconSchema{{EntityType: entity}}}
}

type beaconInfo struct {
	Meta     beaconInfoMeta `json:"meta"`
	Response beaconService  `json:"response"`
}

type beaconInfoMeta struct {
	beaconMeta
	Description string `json:"description"`
	Version     string `json:"version"`
	Website     string `json:"alternativeUrl"`
}

type beaconService struct {
	ID           string         `json:"id"`
	Name         string         `json:"name"`
	APIVersion   string         `json:"apiVersion"`
	Environment  string         `json:"environment"`
	WelcomeURL   string         `json:"welcomeUrl"`
	Organization map[string]any `json:"organization"`
}

// organization is the provider of the data, in the words of the Perl server's response.
var organization = map[string]any{
	"id":   "ebi",
	"name": "EMBL European Bioinformatics Institute",
	"description": "The European Bioinformatics Institute (EMBL-EBI) is part of EMBL, an international, innovative " +
		"and interdisciplinary research organisation funded by 26 member states and two associate member states " +
		"to provide the infrastructure needed to share data openly in the life sciences.",
	"address":    "EMBL-EBI, Wellcome Genome Campus, Hinxton, Cambridgeshire, CB10 1SD, UK",
	"welcomeUrl": "https://www.ebi.ac.uk/",
	"contactUrl": "https://www.ebi.ac.uk/support/",
	"logoUrl":    nil,
	"info":       nil,
}

func describe(_ context.Context, c ensembl.Call) (ensembl.Answer, error) {
	core, _, err := databases(c)
	if err != nil {
		return ensembl.Answer{}, err
	}
	assembly := core.MetaFirst("assembly.default")
	beacon := identityOf(assembly)
	return ensembl.Answer{Value: beaconInfo{
		beaconInfoMeta{newMeta(assembly, "info"), "Human variant data from the Ensembl database",
			core.ReleaseName(), beacon.website},
		beaconService{beacon.id, "EBI - Ensembl " + assembly, apiVersion, "prod", beacon.api, organization},
	}}, nil
}
